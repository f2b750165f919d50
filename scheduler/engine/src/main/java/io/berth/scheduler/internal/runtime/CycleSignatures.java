package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.SnapshotListener;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.TwoPartSignature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The signatures of a cycle's Filter plugins, and the cache keys made of them. A position is an index into the cycle's selection. */
final class CycleSignatures {
  private final Active.Selection<FilterPlugin> selection;
  private final @Nullable Object[] signatures;
  private final boolean[] pure;
  private int firstUnsigned;
  private int firstImpure;
  private boolean impureReadNodes;

  CycleSignatures(Active.Selection<FilterPlugin> selection, CycleState state, PodInfo pod) {
    FilterPlugin[] plugins = selection.plugins();
    this.selection = selection;
    signatures = new Object[plugins.length];
    pure = new boolean[plugins.length];
    for (int i = 0; i < plugins.length; i++) {
      try {
        signatures[i] = plugins[i].filterSignature(state, pod);
        pure[i] = signatures[i] != null && plugins[i].isFilterPure();
      } catch (Exception e) {
        PluginExceptions.report(plugins[i].name(), "filterSignature or isFilterPure", e);
      }
      firstUnsigned += firstUnsigned == i && signatures[i] != null ? 1 : 0;
      firstImpure += firstImpure == i && pure[i] ? 1 : 0;
      impureReadNodes |= !pure[i] && !(plugins[i] instanceof SnapshotListener);
    }
  }

  /** Returns whether the plugin has a signature and no side effects, so that all its results can be cached. */
  boolean isPure(int position) {
    return pure[position];
  }

  /** Returns the position of the first plugin that is not pure, or the number of plugins. */
  int firstImpure() {
    return firstImpure;
  }

  /** Returns whether a plugin that is not pure is likely to read each node, since it keeps no index of its own. */
  boolean impureReadNodes() {
    return impureReadNodes;
  }

  /** Returns the position of the first plugin without a signature, or the number of plugins. */
  int firstUnsigned() {
    return firstUnsigned;
  }

  /** Returns whether the plugin of this name comes before {@link #firstUnsigned}. */
  boolean isLeading(String plugin) {
    return Arrays.stream(selection.plugins(), 0, firstUnsigned).anyMatch(leading -> leading.name().equals(plugin));
  }

  /** Returns the key for results of the pure plugins and their positions, or {@code null} if no plugin is pure. */
  @Nullable Object ofPure() {
    @Nullable Object[] parts = new Object[pure.length + 1];
    boolean any = false;
    for (int i = 0; i < pure.length; i++) {
      parts[i] = pure[i] ? signatures[i] : null;
      any |= pure[i];
    }
    parts[pure.length] = selection.skipped();
    return any ? Arrays.asList(parts) : null;
  }

  /** Returns the key for results of the plugins before {@link #firstUnsigned}. */
  List<@Nullable Object> ofLeading() {
    List<@Nullable Object> parts = new ArrayList<>(Arrays.asList(signatures).subList(0, firstUnsigned));
    parts.add(selection.skipped());
    return parts;
  }

  /** As {@link #ofLeading}, without the parts that only reflect the cluster. */
  Object ofPod() {
    return ofLeading().stream().map(CycleSignatures::withoutCluster).toList();
  }

  /** As {@link #ofPod()}, for one plugin. Returns the empty string if it skips this pod, and {@code null} if it has no signature. */
  @Nullable Object ofPod(String plugin) {
    for (int i = 0; i < signatures.length; i++) {
      if (selection.plugins()[i].name().equals(plugin)) {
        return withoutCluster(signatures[i]);
      }
    }
    return "";
  }

  private static @Nullable Object withoutCluster(@Nullable Object signature) {
    return signature instanceof TwoPartSignature two ? two.ofPod() : signature;
  }

  /** Returns the plugins before {@link #firstUnsigned}. */
  Active.Selection<FilterPlugin> leading() {
    return select(IntStream.range(0, firstUnsigned));
  }

  /** Returns the pure plugins before a position. */
  Active.Selection<FilterPlugin> pureBefore(int end) {
    return select(IntStream.range(0, end).filter(this::isPure));
  }

  private Active.Selection<FilterPlugin> select(IntStream positions) {
    int[] chosen = positions.toArray();
    FilterPlugin[] plugins = new FilterPlugin[chosen.length];
    Arrays.setAll(plugins, i -> selection.plugins()[chosen[i]]);
    return new Active.Selection<>(selection.skipped(), plugins, Arrays.stream(chosen).map(i -> selection.indexes()[i]).toArray());
  }
}
