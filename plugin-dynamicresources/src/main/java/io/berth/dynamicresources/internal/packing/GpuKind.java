package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.internal.packing.GpuLayout.Option;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The GPUs that have the same layout, and that no known {@link Ask} tells apart. Compared by identity.
 *
 * <p>Devices cannot be compared by their attributes, which include serial numbers. So a GPU starts with the kind of its layout, and each
 * new ask refines that kind by the options that the ask has on the GPU. A thousand empty nodes then need only a few estimates.
 */
final class GpuKind {
  private final GpuLayout layout;
  private final List<List<Option>> optionsByAsk;
  private final Map<List<Option>, GpuKind> refinements = new HashMap<>(2);

  GpuKind(GpuLayout layout) {
    this(layout, List.of());
  }

  private GpuKind(GpuLayout layout, List<List<Option>> optionsByAsk) {
    this.layout = layout;
    this.optionsByAsk = optionsByAsk;
  }

  GpuLayout layout() {
    return layout;
  }

  /** Returns the number of asks that have refined this kind. */
  int asks() {
    return optionsByAsk.size();
  }

  List<Option> options(int ask) {
    return optionsByAsk.get(ask);
  }

  /** Returns the kind of those GPUs on which the next ask has these options. */
  GpuKind refinedBy(List<Option> options) {
    return refinements.computeIfAbsent(options, _ -> {
      List<List<Option>> longer = new ArrayList<>(optionsByAsk);
      longer.add(options);
      return new GpuKind(layout, longer);
    });
  }
}
