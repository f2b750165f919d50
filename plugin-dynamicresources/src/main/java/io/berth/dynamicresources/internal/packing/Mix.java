package io.berth.dynamicresources.internal.packing;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The shapes that stand for the cluster's pods, each with its number of pods. Immutable, and compared by identity. */
final class Mix {
  /** Each estimate visits all shapes. */
  static final int MOST_SHAPES = 128;

  private final List<Entry> entries;
  private final Object version = new Object();

  record Entry(Shape shape, long pods) {}

  private Mix(List<Entry> entries) {
    this.entries = entries;
  }

  /** With too many shapes, similar ones are merged, and then those that ask for the fewest GPUs in all are dropped. */
  static Mix of(Map<Shape, Integer> podsByShape) {
    List<Entry> entries = new ArrayList<>();
    podsByShape.forEach((shape, pods) -> entries.add(new Entry(shape, pods)));
    return new Mix(entries.size() <= MOST_SHAPES ? entries : largest(merged(entries)));
  }

  /** The most frequent shape stands for those that are similar to it. */
  private static List<Entry> merged(List<Entry> entries) {
    Map<Shape, Entry> similar = new LinkedHashMap<>();
    entries.stream().sorted(Comparator.comparingLong(Entry::pods).reversed())
        .forEach(entry -> similar.merge(entry.shape.coarse(), entry, (first, next) -> new Entry(first.shape, first.pods + next.pods)));
    return List.copyOf(similar.values());
  }

  private static List<Entry> largest(List<Entry> entries) {
    Comparator<Entry> byGpus = Comparator.comparingLong(entry -> entry.pods * Math.max(1, entry.shape.gpus()));
    return entries.stream().sorted(byGpus.reversed()).limit(MOST_SHAPES).toList();
  }

  /** Returns a small object that stands for this mix in cache keys. */
  Object version() {
    return version;
  }

  List<Entry> entries() {
    return entries;
  }
}
