package io.berth.framework.model;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Labels in one small array: immutable, in order of the keys, with a quick {@link #get}. An absent value is an empty one, as
 * in an API server.
 */
final class Labels extends AbstractMap<String, String> {

  static final Labels EMPTY = new Labels(new String[0]);

  /** A Bloom filter of the keys, so that most absent keys are found absent without reading the array. */
  private final long keyBits;

  /** Keys and values in turn. */
  private final String[] entries;

  private Labels(String[] entries) {
    long bits = 0;
    for (int i = 0; i < entries.length; i += 2) {
      bits |= 1L << entries[i].hashCode();
    }
    this.keyBits = bits;
    this.entries = entries;
  }

  static Labels of(@Nullable Map<String, String> labels) {
    if (labels == null || labels.isEmpty()) {
      return EMPTY;
    }
    String[] entries = new String[2 * labels.size()];
    int i = 0;
    for (Map.Entry<String, String> label : new TreeMap<>(labels).entrySet()) {
      entries[2 * i] = label.getKey();
      entries[2 * i + 1] = label.getValue() == null ? "" : label.getValue();
      i++;
    }
    return new Labels(entries);
  }

  /** Returns the same labels with interned strings. Thousands of nodes then share a few, which stay in the processor's cache. */
  Labels interned() {
    return new Labels(Arrays.stream(entries).map(String::intern).toArray(String[]::new));
  }

  private int indexOf(Object key) {
    int hash = key.hashCode();
    if ((keyBits & (1L << hash)) == 0) {
      return -1;
    }
    for (int i = 0; i < size(); i++) {
      if (entries[2 * i].hashCode() == hash && entries[2 * i].equals(key)) {
        return i;
      }
    }
    return -1;
  }

  @Override
  public @Nullable String get(Object key) {
    int index = indexOf(key);
    return index < 0 ? null : entries[2 * index + 1];
  }

  @Override
  public boolean containsKey(Object key) {
    return indexOf(key) >= 0;
  }

  @Override
  public int size() {
    return entries.length / 2;
  }

  @Override
  public Set<Entry<String, String>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<String, String>> iterator() {
        return new EntryIterator();
      }

      @Override
      public int size() {
        return Labels.this.size();
      }
    };
  }

  private final class EntryIterator implements Iterator<Entry<String, String>> {
    private int next;

    @Override
    public boolean hasNext() {
      return next < size();
    }

    @Override
    public Entry<String, String> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      int i = next++;
      return Map.entry(entries[2 * i], entries[2 * i + 1]);
    }
  }
}
