package io.berth.services.internal.base;

import io.berth.framework.FilterPlugin;
import io.berth.framework.Plugin;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.resource.ResourceName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The {@link RejectionSource} behind each plugin's name. A handle without an engine knows none, so all its rejections are unknown. */
public final class RejectionKinds {
  private final Map<String, RejectionSource> byName = new HashMap<>();
  private final Map<String, PreFilterPlugin> spreadByProfile = new HashMap<>();
  private final Map<String, PreFilterPlugin> devicesByProfile = new HashMap<>();
  private final Map<String, Set<RejectionKind>> filtersByProfile = new HashMap<>();
  private final Map<String, List<FilterPlugin>> nodeFiltersByProfile = new HashMap<>();
  private final Set<String> profilesWithOtherRemedies = new HashSet<>();
  private final Set<String> profilesIgnoringResources = new HashSet<>();
  private final Set<String> customPlugins = new HashSet<>();
  private final List<Consumer<String>> refusalListeners = new ArrayList<>();

  /** Must be called by the engine with all plugins of a profile, and with those that run at Filter. */
  public void addProfile(String profile, List<? extends Plugin> all, List<FilterPlugin> filters) {
    nodeFiltersByProfile.put(profile,
        filters.stream().filter(plugin -> plugin instanceof RejectionSource source && source.rejectionKind().isAboutOneNode()).toList());
    for (Plugin plugin : all) {
      if (BuiltInPlugin.isCustom(plugin)) {
        customPlugins.add(plugin.name());
      }
      if (plugin instanceof RejectionSource source) {
        byName.put(plugin.name(), source);
        if (filters.contains(plugin)) {
          filtersByProfile.computeIfAbsent(profile, _ -> new HashSet<>()).add(source.rejectionKind());
        }
        if (source.rejectionKind() == RejectionKind.SPREAD && filters.contains(plugin) && plugin instanceof PreFilterPlugin spread) {
          spreadByProfile.put(profile, spread);
        }
        if (source.rejectionKind() == RejectionKind.DEVICES && filters.contains(plugin) && plugin instanceof PreFilterPlugin devices) {
          devicesByProfile.put(profile, devices);
        }
      }
      boolean isPlannerOrUnknown = !(plugin instanceof FailureSigner) || kindOf(plugin.name()) == RejectionKind.PLAN;
      if (isPlannerOrUnknown && (plugin instanceof PostFilterPlugin || plugin instanceof PodGroupPostFilterPlugin)) {
        profilesWithOtherRemedies.add(profile);
      }
    }
  }

  /** Adds the source of rejections that bear a plugin's name, although no profile need have that plugin. */
  public void addSource(RejectionSource source) {
    byName.putIfAbsent(source.name(), source);
  }

  public RejectionKind kindOf(@Nullable String plugin) {
    RejectionSource source = byName.get(plugin);
    return source == null ? RejectionKind.UNKNOWN : source.rejectionKind();
  }

  public RejectionKind kindOf(Status rejection) {
    return kindOf(rejection.plugin());
  }

  /** Returns whether a {@linkplain BuiltInPlugin custom plugin} has this name. */
  public boolean isCustom(@Nullable String plugin) {
    return customPlugins.contains(plugin);
  }

  /**
   * Reports that a plugin has rejected a pod in a trial, or has forbidden an eviction. Berth cannot see what a custom plugin depends on, so
   * a search that has failed for it must follow its events.
   */
  public void noteRefusal(@Nullable String plugin) {
    if (plugin != null && !refusalListeners.isEmpty() && isCustom(plugin)) {
      refusalListeners.forEach(listener -> listener.accept(plugin));
    }
  }

  /** Adds a listener for the name of each custom plugin that {@linkplain #noteRefusal refuses}. */
  public void onCustomRefusal(Consumer<String> listener) {
    refusalListeners.add(listener);
  }

  /** As {@link RejectionSource#holdsWithAnyPods}, for any status. */
  public boolean holdsWithAnyPods(Status status) {
    RejectionSource source = byName.get(status.plugin());
    return source != null && status.isRejected() && source.holdsWithAnyPods(status);
  }

  /** As {@link RejectionSource#missingIn}, for any rejection. */
  public List<String> missingIn(Status rejection) {
    RejectionSource source = byName.get(rejection.plugin());
    return source == null ? List.of() : source.missingIn(rejection);
  }

  /** As {@link RejectionSource#chargeByNode}, for any plugin. */
  public Optional<ToLongFunction<String>> chargeByNode(String plugin, List<PodInfo> members) {
    return Optional.ofNullable(byName.get(plugin)).flatMap(source -> source.chargeByNode(members));
  }

  /** Returns whether the pod's profile has a filter of this kind. */
  public boolean isChecked(RejectionKind kind, PodInfo pod) {
    return filtersByProfile.getOrDefault(pod.schedulerName(), Set.of()).contains(kind);
  }

  /** Records that a profile does not check some extended resources. */
  public void noteIgnoredResources(String profile) {
    profilesIgnoringResources.add(profile);
  }

  /** Returns whether the pod's profile surely rejects a node that lists this resource and has too little of it. */
  public boolean checksAmountOf(ResourceName name, PodInfo pod) {
    return isChecked(RejectionKind.RESOURCES, pod) && !(name.isExtended() && profilesIgnoringResources.contains(pod.schedulerName()));
  }

  /** Returns whether the pod's profile answers a rejection with a plan, or with a user's PostFilter. */
  public boolean hasOtherRemedies(PodInfo pod) {
    return profilesWithOtherRemedies.contains(pod.schedulerName());
  }

  /** Returns the filters of the pod's profile whose rejections are {@linkplain RejectionKind#isAboutOneNode about one node}. */
  public List<FilterPlugin> nodeFiltersOf(PodInfo pod) {
    return nodeFiltersByProfile.getOrDefault(pod.schedulerName(), List.of());
  }

  /** Returns the plugin that enforces the pod's spread constraints, unless its profile has none. */
  public Optional<PreFilterPlugin> spreadPluginOf(PodInfo pod) {
    return Optional.ofNullable(spreadByProfile.get(pod.schedulerName()));
  }

  /** Returns the plugin that allocates the pod's claims, unless its profile has none. */
  public Optional<PreFilterPlugin> devicePluginOf(PodInfo pod) {
    return Optional.ofNullable(devicesByProfile.get(pod.schedulerName()));
  }
}
