package io.berth.objects.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPOutputStream;

/**
 * Fits the parts of a state into one ConfigMap. Parts shrink in the order of their ranks, and within a rank the largest first.
 *
 * <ol>
 * <li>While the state exceeds 512 KiB, parts are abbreviated and stored in {@link Columns}. A smaller state stays plain, so that people can
 * read it, and so can the older versions that an upgrade or a rollback runs.
 * <li>While it exceeds {@link StateFormat#MAX_BYTES}, parts are approximated, and then cut.
 * </ol>
 *
 * <p>Small parts never shrink, since that would gain little. Each part is a gzip member of its own, so that it can be measured and replaced
 * without compressing the others again. Readers of gzip join the members.
 */
final class StatePacker {
  private static final int MAX_PLAIN_BYTES = 512 * 1024;
  /** The fraction of the limits below which a part is small. All small parts together must fit. */
  private static final double SMALL = 1.0 / 64;
  /** The share of the limits that is left to the parts, after the text around them. */
  private static final double ROOM = 0.998;

  private final List<Packed<?>> parts;

  private StatePacker(List<StatePart.Content<?>> contents) {
    parts = contents.stream().filter(content -> !content.entries().isEmpty()).<Packed<?>>map(content -> new Packed<>(content))
        .sorted(Comparator.comparing(packed -> packed.part.name())).toList();
  }

  static byte[] pack(List<StatePart.Content<?>> contents, Consumer<String> onShortened) {
    var packer = new StatePacker(contents);
    packer.shrink(onShortened);
    return packer.join();
  }

  private void shrink(Consumer<String> onShortened) {
    while (needsColumns()) {
      Optional<Packed<?>> plain = next(part -> !part.isInColumns);
      if (plain.isEmpty()) {
        break;
      }
      plain.get().useColumns();
    }
    while (load() > ROOM) {
      Packed<?> part = next(_ -> true).orElseThrow();
      if (!part.approximate()) {
        part.dropAbout(excessOf(part));
        onShortened.accept(part.part.name());
      }
    }
  }

  private boolean needsColumns() {
    return packedBytes() > MAX_PLAIN_BYTES || load() > ROOM;
  }

  private Optional<Packed<?>> next(Predicate<Packed<?>> test) {
    return parts.stream().filter(part -> part.load() > SMALL).filter(test)
        .min(Comparator.comparing((Packed<?> packed) -> packed.part.rank()).thenComparingDouble(packed -> -packed.load()));
  }

  /** Returns the size of all parts as a fraction of the tighter limit, packed or unpacked. */
  private double load() {
    return loadOf(packedBytes(), unpackedBytes());
  }

  private static double loadOf(double packed, double unpacked) {
    return Math.max(packed / StateFormat.MAX_BYTES, unpacked / StateFormat.MAX_UNPACKED_BYTES);
  }

  /** Returns the fraction of a part that is too much. */
  private double excessOf(Packed<?> part) {
    return Math.max((packedBytes() - ROOM * StateFormat.MAX_BYTES) / part.member.length,
        (unpackedBytes() - ROOM * StateFormat.MAX_UNPACKED_BYTES) / part.unpackedBytes);
  }

  private double packedBytes() {
    return parts.stream().mapToDouble(part -> part.member.length).sum();
  }

  private double unpackedBytes() {
    return parts.stream().mapToDouble(part -> part.unpackedBytes).sum();
  }

  private byte[] join() {
    var bytes = new ByteArrayOutputStream();
    bytes.writeBytes(gzip("{\"version\":" + StateFormat.VERSION + ",\"parts\":{"));
    String separator = "";
    for (Packed<?> part : parts) {
      bytes.writeBytes(gzip(separator + StateFormat.JSON.writeValueAsString(part.key()) + ":"));
      bytes.writeBytes(part.member);
      separator = ",";
    }
    bytes.writeBytes(gzip("}}"));
    return bytes.toByteArray();
  }

  private static byte[] gzip(String text) {
    return gzip(text.getBytes(UTF_8));
  }

  private static byte[] gzip(byte[] json) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** A part in its present form. */
  private static final class Packed<T> {
    /** Each cut takes this much more than the estimate, so that few are needed. */
    private static final double MARGIN = 0.02;

    final StatePart<T> part;
    private final Deque<UnaryOperator<List<T>>> approximations;
    private List<T> exact;
    private List<T> entries;
    boolean isInColumns;
    byte[] member = {};
    int unpackedBytes;

    Packed(StatePart.Content<T> content) {
      part = content.part();
      approximations = new ArrayDeque<>(part.approximations());
      exact = content.entries();
      entries = exact;
      set(exact);
    }

    String key() {
      return isInColumns ? part.name() + StateFormat.IN_COLUMNS : part.name();
    }

    double load() {
      return loadOf(member.length, unpackedBytes);
    }

    void useColumns() {
      isInColumns = true;
      exact = exact.stream().map(part.abbreviation()).toList();
      set(exact);
    }

    /** Takes the next approximation, or returns false if there is none. */
    boolean approximate() {
      if (approximations.isEmpty()) {
        return false;
      }
      set(approximations.remove().apply(exact));
      return true;
    }

    void dropAbout(double fraction) {
      set(part.cut().apply(entries, Math.min(1, fraction + MARGIN)));
    }

    private void set(List<T> newEntries) {
      entries = newEntries;
      byte[] json = StateFormat.JSON.writeValueAsBytes(entries);
      if (isInColumns) {
        json = StateFormat.JSON.writeValueAsBytes(Columns.of(StateFormat.JSON.readTree(json)));
      }
      unpackedBytes = json.length;
      member = gzip(json);
    }
  }
}
