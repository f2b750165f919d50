package io.berth.services.internal.base;

import java.util.LinkedHashMap;
import java.util.Map;

/** Maps that forget their oldest entries, for records of pods and workloads whose end no event reports. */
public final class BoundedMaps {
  private BoundedMaps() {}

  /** Returns an empty map that keeps the entries which were added last, up to this number. */
  public static <K, V> Map<K, V> keepingLast(int entries) {
    return new LinkedHashMap<>() {
      @Override
      protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > entries;
      }
    };
  }
}
