package io.berth.framework.disruption.internal;

import java.util.LinkedHashMap;
import java.util.Map;

/** Maps that forget their oldest entries, for records of pods and workloads whose end no event reports. */
final class BoundedMaps {
  private BoundedMaps() {}

  /** Returns an empty map that keeps the entries which were added last, up to this number. */
  static <V> Map<String, V> keepingLast(int entries) {
    return new LinkedHashMap<>() {
      @Override
      protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
        return size() > entries;
      }
    };
  }
}
