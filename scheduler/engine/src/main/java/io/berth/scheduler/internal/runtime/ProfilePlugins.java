package io.berth.scheduler.internal.runtime;

import io.berth.framework.BindPlugin;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.FilterPlugin;
import io.berth.framework.GroupSortPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.PermitPlugin;
import io.berth.framework.Plugin;
import io.berth.framework.PostBindPlugin;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreScorePlugin;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Profile;
import io.berth.framework.QueueSortPlugin;
import io.berth.framework.ReservePlugin;
import io.berth.framework.ScorePlugin;
import io.berth.framework.SnapshotListener;
import io.berth.framework.VictimExtensions;
import io.berth.framework.internal.ResourceCounter;
import io.berth.framework.planning.TrialExtensions;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.room.CustomLimits;
import io.berth.services.internal.room.UnreleasedPods;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One profile's plugins, point by point. As with upstream's MultiPoint, each serves the points that it implements.
 *
 * <p>Source: pkg/scheduler/framework/runtime/framework.go (NewFramework), v1.38.0-rc.0.
 */
public final class ProfilePlugins {
  final List<PreEnqueuePlugin> preEnqueue;
  final List<QueueSortPlugin> queueSort;
  final List<PreFilterPlugin> preFilter;
  final List<FilterPlugin> filter;
  final List<PostFilterPlugin> postFilter;
  final List<PostFilterPlugin> postFilterOfMembers;
  final List<PreScorePlugin> preScore;
  final List<ScorePlugin> score;
  final List<Integer> scoreWeights;
  final List<ReservePlugin> reserve;
  final List<ReservePlugin> reserveInSearch;
  final List<PermitPlugin> permit;
  final List<PreBindPlugin> preBind;
  final List<BindPlugin> bind;
  final List<PostBindPlugin> postBind;
  final List<PreemptionExtensions> preemptionExtensions;

  private final List<PodGroupPostFilterPlugin> podGroupPostFilter;
  private final Map<String, Plugin> byName;
  private final Map<String, Integer> weights;

  private ProfilePlugins(Profile profile, Map<String, Plugin> byName) {
    this.byName = byName;
    this.weights = new LinkedHashMap<>();
    profile.plugins().forEach(plugin -> weights.put(plugin.name(), plugin.weight()));
    this.preEnqueue = at(profile, ExtensionPoint.PRE_ENQUEUE, PreEnqueuePlugin.class);
    this.queueSort = withoutReplaced(at(profile, ExtensionPoint.QUEUE_SORT, QueueSortPlugin.class));
    this.preFilter = at(profile, ExtensionPoint.PRE_FILTER, PreFilterPlugin.class);
    this.filter = at(profile, ExtensionPoint.FILTER, FilterPlugin.class);
    this.postFilter = at(profile, ExtensionPoint.POST_FILTER, PostFilterPlugin.class);
    this.postFilterOfMembers = postFilter.stream().filter(plugin -> profile.enabledAtPodGroupPostFilter(plugin.name())).toList();
    this.preScore = at(profile, ExtensionPoint.PRE_SCORE, PreScorePlugin.class);
    this.score = at(profile, ExtensionPoint.SCORE, ScorePlugin.class);
    this.scoreWeights = score.stream().map(plugin -> weights.getOrDefault(plugin.name(), 1)).toList();
    this.reserve = at(profile, ExtensionPoint.RESERVE, ReservePlugin.class);
    this.reserveInSearch = reserve.stream().filter(ReservePlugin::reservesInPodGroupSearch).toList();
    this.podGroupPostFilter = at(profile, ExtensionPoint.POST_FILTER, PodGroupPostFilterPlugin.class).stream()
        .filter(plugin -> profile.enabledAtPodGroupPostFilter(plugin.name())).toList();
    this.permit = at(profile, ExtensionPoint.PERMIT, PermitPlugin.class);
    this.preBind = at(profile, ExtensionPoint.PRE_BIND, PreBindPlugin.class);
    this.bind = at(profile, ExtensionPoint.BIND, BindPlugin.class);
    this.postBind = at(profile, ExtensionPoint.POST_BIND, PostBindPlugin.class);
    this.preemptionExtensions = of(PreemptionExtensions.class);
  }

  /**
   * Makes the profile's plugins and puts them in order.
   *
   * @param created gets each plugin at once, so that it can close them if a later one fails
   * @throws IllegalArgumentException naming everything that is wrong with the profile
   */
  public static ProfilePlugins load(Profile profile, Function<String, Handle> handleOfPlugin, Consumer<Plugin> created) {
    Map<String, Plugin> byName = new LinkedHashMap<>();
    List<String> problems = new ArrayList<>();
    for (Profile.EnabledPlugin enabled : profile.plugins()) {
      Plugin plugin = create(enabled, handleOfPlugin.apply(enabled.name()));
      if (plugin == null) {
        problems.add("plugin " + enabled.name() + " is null; its factory must make it");
        continue;
      }
      created.accept(plugin);
      if (!enabled.name().equals(plugin.name())) {
        problems.add("plugin " + enabled.name() + " calls itself " + plugin.name() + "; enable it under that name");
      }
      byName.put(enabled.name(), plugin);
    }
    ProfileProblems.collect(profile, byName, problems);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(
          "profile " + profile.schedulerName() + ": " + String.join("; ", problems));
    }
    return new ProfilePlugins(profile, byName);
  }

  /** Returns these plugins and one that the engine adds to the profile, unless its name is taken. */
  public ProfilePlugins with(Profile profile, Plugin builtIn) {
    Map<String, Plugin> more = new LinkedHashMap<>(byName);
    if (more.putIfAbsent(builtIn.name(), builtIn) != null || !profile.enabledAt(ExtensionPoint.PRE_ENQUEUE, builtIn.name())) {
      throw new IllegalArgumentException("profile " + profile.schedulerName() + ": pod groups or queues need the scheduler's own plugin "
          + builtIn.name() + "; do not disable it, and give your plugins other names");
    }
    Profile.Builder extended = profile.toBuilder();
    more.values().stream().filter(plugin -> !extended.isEnabled(plugin.name()))
        .forEach(plugin -> extended.enable(plugin.name(), handle -> plugin));
    return new ProfilePlugins(extended.build(), more);
  }

  /** Returns the QueueSort plugins without {@code PrioritySort}, if a {@link GroupSortPlugin} takes its place. */
  public static <T extends Plugin> List<T> withoutReplaced(List<T> sorters) {
    boolean hasGroups = sorters.stream().anyMatch(GroupSortPlugin.class::isInstance);
    return sorters.stream().filter(plugin -> !hasGroups || plugin instanceof GroupSortPlugin || !plugin.name().equals("PrioritySort"))
        .toList();
  }

  private static Plugin create(Profile.EnabledPlugin enabled, Handle handle) {
    try {
      return enabled.factory().create(handle);
    } catch (RuntimeException e) {
      // Not wrapped: programs catch their own factories' exceptions by type.
      e.addSuppressed(new IllegalArgumentException("the factory of plugin " + enabled.name() + " failed"));
      throw e;
    }
  }

  private <T extends Plugin> List<T> at(Profile profile, ExtensionPoint point, Class<T> type) {
    Map<String, T> ordered = new LinkedHashMap<>();
    for (String name : ProfileProblems.order(profile, point)) {
      Plugin plugin = byName.get(name);
      if (type.isInstance(plugin) && profile.enabledAt(point, name)) {
        ordered.put(name, type.cast(plugin));
      }
    }
    return List.copyOf(ordered.values());
  }

  /** All of them, in the profile's order. */
  public List<Plugin> all() {
    return List.copyOf(byName.values());
  }

  /** Those that keep an index of the cluster. */
  public List<SnapshotListener> snapshotListeners() {
    return of(SnapshotListener.class);
  }

  /** Those that hold something for nominated pods. */
  public List<NominationExtensions> nominationExtensions() {
    return of(NominationExtensions.class);
  }

  List<VictimExtensions> victimExtensions() {
    return of(VictimExtensions.class).stream().filter(plugin -> !(plugin instanceof ResourceCounter counter) || counter.outlastsPods())
        .toList();
  }

  /** Returns the plugins that follow trials in their own records. */
  public List<TrialExtensions> trialExtensions() {
    return of(TrialExtensions.class);
  }

  /** Those that may keep a pod out of the active queue. */
  public List<PreEnqueuePlugin> preEnqueue() {
    return preEnqueue;
  }

  /** Registers the plugins that can refuse a pod as those of the named profile. */
  public void addTo(CustomLimits limits, String profile) {
    limits.addProfile(profile, preEnqueue, preFilter, filter);
  }

  /** Passes on the plugins whose resources outlast their pods. */
  public void addTo(UnreleasedPods unreleased) {
    unreleased.addPlugins(victimExtensions());
  }

  /** Passes on the plugins that explain their rejections. */
  public void addTo(RejectionKinds kinds, String profile) {
    kinds.addProfile(profile, all(), filter);
  }

  /** The one that orders the queue. */
  public QueueSortPlugin queueSort() {
    return queueSort.get(0);
  }

  /** Returns the plugins that may help a pod of no group. */
  public List<PostFilterPlugin> postFilter() {
    return postFilter;
  }

  /** Returns the plugins that may help a pod group, in the order of PostFilter. */
  public List<PodGroupPostFilterPlugin> podGroupPostFilter() {
    return podGroupPostFilter;
  }

  /** Returns the weight of a plugin's scores. */
  public int weight(Plugin plugin) {
    return weights.getOrDefault(plugin.name(), 1);
  }

  /** Returns the plugins of this type, in the profile's order. */
  public <T extends Plugin> List<T> of(Class<T> type) {
    return byName.values().stream().filter(type::isInstance).map(type::cast).toList();
  }

  static String[] names(List<? extends Plugin> plugins) {
    return plugins.stream().map(Plugin::name).toArray(String[]::new);
  }
}
