package io.berth.framework;

import java.util.Arrays;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The data that plugins pass from one extension point to a later one, within one attempt of one pod. Each attempt begins with an empty
 * state, which lasts from PreFilter to PostBind. Keep per-pod data here, and not in a field, because the attempts of several pods overlap.
 *
 * <p>A key is a constant of your plugin. Write in PreFilter, PreScore or Reserve; Filter and Score should only read. For a value that never
 * changes, use {@link StateKey#ofImmutable}:
 *
 * <pre>{@code
 * public final class AllowedRacks implements PreFilterPlugin, FilterPlugin {
 *   private static final StateKey.Immutable<List<String>> RACKS = StateKey.ofImmutable("AllowedRacks");
 *   private static final Status OTHER_RACK = Status.unresolvable("node(s) are in another rack");
 *
 *   @Override
 *   public String name() {
 *     return "AllowedRacks";
 *   }
 *
 *   @Override
 *   public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
 *     String racks = pod.labels().get("racks");
 *     if (racks == null) {
 *       return PreFilterDecision.skip();
 *     }
 *     state.write(RACKS, List.of(racks.split("[.]")));
 *     return PreFilterDecision.allNodes();
 *   }
 *
 *   @Override
 *   public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
 *     return state.read(RACKS).contains(node.labels().getOrDefault("rack", "")) ? Status.SUCCESS : OTHER_RACK;
 *   }
 * }
 * }</pre>
 *
 * <p>{@code read} throws if nothing was written, and {@code find} returns {@code null}. Use {@code find} where the writer may not have run:
 * PreScore is left out if only one node fits, and an earlier plugin can end PreFilter.
 *
 * <p>Preemption tries each node on a {@linkplain #copy copy} of the state. A value that {@link PreFilterExtensions} changes must therefore
 * implement {@link StateData}, whose {@code copy} is called when the copy first reads it. {@code PreFilterContract} tests that.
 *
 * <p>Use the state on the scheduler's thread, and do not keep it beyond the attempt. A state that is no copy may be read by several threads
 * at once, as long as none writes. The methods for skipped plugins and for metrics are for the framework.
 *
 * <p>Source: kube-scheduler/framework/cycle_state.go and pkg/scheduler/framework/cycle_state.go, v1.38.0-rc.0.
 */
public final class CycleState {
  private final @Nullable CycleState base;
  private @Nullable StateData<?>[] entries = new StateData<?>[8];
  private boolean[] deleted = new boolean[0];
  private Set<String> skipFilterPlugins = Set.of();
  private Set<String> skipScorePlugins = Set.of();
  private Set<String> skipPreBindPlugins = Set.of();
  private boolean recordPluginMetrics;

  /** An empty state. */
  public CycleState() {
    this.base = null;
  }

  private CycleState(CycleState base) {
    this.base = base;
    this.skipFilterPlugins = base.skipFilterPlugins;
    this.skipScorePlugins = base.skipScorePlugins;
    this.skipPreBindPlugins = base.skipPreBindPlugins;
    this.recordPluginMetrics = base.recordPluginMetrics;
  }

  /** Stores the data, replacing what was there. */
  public <T extends StateData<T>> void write(StateKey<T> key, T data) {
    int i = key.index();
    if (i >= entries.length) {
      entries = Arrays.copyOf(entries, Math.max(i + 1, entries.length * 2));
    }
    entries[i] = data;
    if (i < deleted.length) {
      deleted[i] = false;
    }
  }

  /** Stores an immutable value, replacing what was there. */
  public <V> void write(StateKey.Immutable<V> key, V value) {
    write(key.key, new StateKey.Shared<>(value));
  }

  /** The data under the key, or {@code null} when nobody wrote any. */
  @SuppressWarnings("unchecked") // write is the only way in, and it ties the type to the key
  public <T extends StateData<T>> @Nullable T find(StateKey<T> key) {
    int i = key.index();
    if (i < entries.length && entries[i] != null) {
      return (T) entries[i];
    }
    if (base == null || (i < deleted.length && deleted[i])) {
      return null;
    }
    T inherited = base.find(key);
    if (inherited == null) {
      return null;
    }
    T own = inherited.copy();
    write(key, own);
    return own;
  }

  /** Returns the value under the key, or {@code null} if none was written. */
  public <V> @Nullable V find(StateKey.Immutable<V> key) {
    StateKey.Shared<V> shared = find(key.key);
    return shared == null ? null : shared.value();
  }

  /**
   * The data under the key.
   *
   * @throws NoSuchElementException when nobody wrote any; by custom a plugin lets it pass, and the framework makes an error of it
   */
  public <T extends StateData<T>> T read(StateKey<T> key) {
    T data = find(key);
    if (data == null) {
      throw new NoSuchElementException("reading \"" + key.name() + "\" from cycle state: not found");
    }
    return data;
  }

  /**
   * Returns the value under the key.
   *
   * @throws NoSuchElementException if none was written
   */
  public <V> V read(StateKey.Immutable<V> key) {
    return read(key.key).value();
  }

  /** Forgets the data under the key, in this state only. */
  public void delete(StateKey<?> key) {
    int i = key.index();
    if (i < entries.length) {
      entries[i] = null;
    }
    if (base != null) {
      if (i >= deleted.length) {
        deleted = Arrays.copyOf(deleted, i + 1);
      }
      deleted[i] = true;
    }
  }

  /** Removes the value under the key, in this state only. */
  public void delete(StateKey.Immutable<?> key) {
    delete(key.key);
  }

  /** A state that starts with the same content. O(1). */
  public CycleState copy() {
    return new CycleState(this);
  }

  /** Plugins whose Filter and PreFilterExtensions are left out in this cycle, since their PreFilter returned skip. */
  public Set<String> skipFilterPlugins() {
    return skipFilterPlugins;
  }

  /** Called by the framework after PreFilter. */
  public void skipFilterPlugins(Set<String> names) {
    skipFilterPlugins = Set.copyOf(names);
  }

  /** Plugins whose Score is left out in this cycle, since their PreScore returned skip. */
  public Set<String> skipScorePlugins() {
    return skipScorePlugins;
  }

  /** Called by the framework after PreScore. */
  public void skipScorePlugins(Set<String> names) {
    skipScorePlugins = Set.copyOf(names);
  }

  /** Plugins whose PreBind is left out in this cycle, since their pre-flight returned skip. */
  public Set<String> skipPreBindPlugins() {
    return skipPreBindPlugins;
  }

  /** Called by the framework after the pre-flight of PreBind. */
  public void skipPreBindPlugins(Set<String> names) {
    skipPreBindPlugins = Set.copyOf(names);
  }

  /** Whether the duration of each plugin call is measured in this cycle; true for a share of all cycles. */
  public boolean recordPluginMetrics() {
    return recordPluginMetrics;
  }

  /** Called by the engine at the start of a cycle. */
  public void recordPluginMetrics(boolean record) {
    recordPluginMetrics = record;
  }
}
