package io.berth.scheduler;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.scheduler.internal.DryRunScheduler;
import io.berth.scheduler.internal.cycle.Rehearsal;
import io.berth.scheduler.internal.events.Hypothesis;
import io.berth.services.internal.base.FitCheckLink;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The engine's side of a dry run. */
final class DryRun implements DryRunScheduler {
  private final Scheduler scheduler;
  private final Engine engine;
  private final EngineParts parts;
  private final FitCheckLink plugins;

  /** Takes over a scheduler that has not started. Any thread. */
  DryRun(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.engine = scheduler.engine();
    this.parts = engine.parts();
    this.plugins = FitCheckLink.of(parts.roomHandles().values().iterator().next());
    engine.watches().prepareForHypotheses();
  }

  @Override
  public FitCheckLink plugins() {
    return plugins;
  }

  @Override
  public <T extends HasMetadata> Lister<T> lister(ResourceKind<T> kind) {
    return parts.stores().informer(kind);
  }

  @Override
  public Set<WatchScope<?>> watches() {
    return parts.stores().scopes();
  }

  @Override
  public Timers timers() {
    return parts.timers();
  }

  @Override
  public void start(Runnable onListed) {
    plugins.addStandingDoubts(parts.polls()::doubts);
    engine.watches().onSettled(() -> {
      parts.polls().start();
      parts.polls().afterFirstAnswers(() -> {
        parts.lifecycle().startPlugins(parts.health());
        plugins.start();
        engine.queue().recheckGates(); // only a pod that passes PreEnqueue can have room held
        parts.thread().execute(onListed); // after the tasks that plugins have posted as they started
      });
    });
    scheduler.startStandby();
  }

  @Override
  public long lateWatches() {
    return engine.watches().extrasOpened();
  }

  @Override
  public boolean isListingLateKind() {
    return engine.watches().isListingExtraKind();
  }

  @Override
  public List<WatchScope<?>> lateScopes() {
    return engine.watches().extraScopes();
  }

  @Override
  public List<WatchFailure> watchFailures() {
    return Stream.concat(engine.watches().failures().stream(), engine.watches().extraFailures().stream()).toList();
  }

  @Override
  public void afterLateLists(Runnable task) {
    engine.watches().afterExtraLists(task);
  }

  @Override
  public @Nullable PodInfo pod(String key) {
    return parts.pods().get(key);
  }

  @Override
  public Collection<PodInfo> pods() {
    return parts.pods().all();
  }

  @Override
  public Stream<NodeInfo> nodes() {
    return parts.cache().nodes();
  }

  @Override
  public int pendingPods() {
    return parts.pods().all().size() - parts.cache().podCount();
  }

  @Override
  public @Nullable PodGroupState groupOf(PodInfo pod) {
    return parts.podGroups().of(pod);
  }

  @Override
  public Hypothesis suppose() {
    return engine.watches().suppose(parts.cache());
  }

  @Override
  public <T> T rehearse(boolean preempts, Runnable checkpoint, Function<Rehearsal, T> steps) {
    var planning = (ProfilePlanning) parts.roomHandles().values().iterator().next().planning(); // all profiles share the service
    var used =
        new Rehearsal.Parts(engine.cycle(), parts.podGroups(), pod -> engine.explainPodGroup(pod.key()).orElseThrow(), parts.random());
    return planning.service().hostTrial(checkpoint, trial -> steps.apply(new Rehearsal(used, trial, preempts)));
  }
}
