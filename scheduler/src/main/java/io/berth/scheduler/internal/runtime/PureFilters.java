package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits a cycle's Filter plugins into those whose results can be cached and the others.
 *
 * @param signature the index and signature of each cacheable plugin; empty if there is none
 * @param others the plugins that must run on every node
 * @param last the names of those others that run after all cacheable plugins
 */
record PureFilters(List<Object> signature, Active.Selection<FilterPlugin> others, List<String> last) {
  private static final Logger LOG = LoggerFactory.getLogger(PureFilters.class);

  static PureFilters of(Active.Selection<FilterPlugin> selection, CycleState state, PodInfo pod) {
    int count = selection.plugins().length;
    List<Object> signature = new ArrayList<>(2 * count);
    FilterPlugin[] plugins = new FilterPlugin[count];
    int[] indexes = new int[count];
    List<String> last = new ArrayList<>(0);
    int others = 0;
    for (int i = 0; i < count; i++) {
      Object part = signatureOf(selection.plugins()[i], state, pod);
      if (part == null) {
        plugins[others] = selection.plugins()[i];
        indexes[others++] = selection.indexes()[i];
        last.add(selection.plugins()[i].name());
      } else {
        last.clear();
        signature.add(selection.indexes()[i]);
        signature.add(part);
      }
    }
    return new PureFilters(signature, new Active.Selection<>(selection.skipped(), Arrays.copyOf(plugins, others), indexes), last);
  }

  /** Returns the cacheable plugins of the selection that was split. */
  Active.Selection<FilterPlugin> cacheable(Active.Selection<FilterPlugin> all) {
    Set<Integer> uncached = Arrays.stream(others.indexes(), 0, others.plugins().length).boxed().collect(Collectors.toSet());
    int[] positions = IntStream.range(0, all.plugins().length).filter(i -> !uncached.contains(all.indexes()[i])).toArray();
    return new Active.Selection<>(all.skipped(), Arrays.stream(positions).mapToObj(i -> all.plugins()[i]).toArray(FilterPlugin[]::new),
        Arrays.stream(positions).map(i -> all.indexes()[i]).toArray());
  }

  private static @Nullable Object signatureOf(FilterPlugin plugin, CycleState state, PodInfo pod) {
    try {
      return plugin.isFilterPure() ? plugin.filterSignature(state, pod) : null;
    } catch (RuntimeException e) {
      LOG.error("filterSignature of plugin {} failed; its results are not cached", plugin.name(), e);
      return null;
    }
  }
}
