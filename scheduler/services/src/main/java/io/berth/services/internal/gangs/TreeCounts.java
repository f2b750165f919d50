package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNull;

import io.berth.framework.podgroup.PodGroupInfo;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The answers of {@link PodGroupInfo#count} and {@link PodGroupInfo#hasMinimum} for each node of one tree. A change of a leaf updates only
 * the nodes above it. Walking the tree for each member would take quadratic time in a gang with many subgroups.
 */
final class TreeCounts {
  private final Map<String, Entry> byLabel = new HashMap<>();

  private static final class Entry {
    final PodGroupInfo node;
    final @Nullable Entry parent;
    /** The node's position among its siblings. */
    final int position;
    final BitSet completeChildren = new BitSet();
    int pods;

    Entry(PodGroupInfo node, @Nullable Entry parent, int position) {
      this.node = node;
      this.parent = parent;
      this.position = position;
    }

    boolean hasMinimum() {
      return pods >= node.minPods() && completeChildren.cardinality() >= node.minChildren();
    }

    void add(int difference) {
      pods += difference;
      if (parent != null) {
        parent.completeChildren.set(position, hasMinimum());
        parent.add(difference);
      }
    }
  }

  TreeCounts(PodGroupInfo root, ToIntFunction<PodGroupInfo> podsOfLeaf) {
    index(new Entry(root, null, 0), podsOfLeaf);
  }

  private void index(Entry entry, ToIntFunction<PodGroupInfo> podsOfLeaf) {
    byLabel.put(entry.node.toString(), entry);
    for (int i = 0; i < entry.node.children().size(); i++) {
      index(new Entry(entry.node.children().get(i), entry, i), podsOfLeaf);
    }
    if (entry.node.children().isEmpty()) {
      entry.add(podsOfLeaf.applyAsInt(entry.node));
    }
  }

  /** Changes the number of a leaf's pods. The pods of a leaf that the tree lacks do not count. */
  void add(String leaf, int difference) {
    Entry entry = byLabel.get(leaf);
    if (entry != null && entry.node.children().isEmpty()) {
      entry.add(difference);
    }
  }

  int count(PodGroupInfo node) {
    return entryOf(node).pods;
  }

  boolean hasMinimum(PodGroupInfo node) {
    return entryOf(node).hasMinimum();
  }

  /** Returns the first child that lacks its minimum. There must be one. */
  PodGroupInfo firstIncompleteChild(PodGroupInfo node) {
    return node.children().get(entryOf(node).completeChildren.nextClearBit(0));
  }

  private Entry entryOf(PodGroupInfo node) {
    return requireNonNull(byLabel.get(node.toString()));
  }
}
