package io.berth.preemption;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PluginFactory;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.PreemptorEligibility;
import io.berth.framework.Profile;
import io.berth.framework.RelevancePlugin;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.FactoryWithRules;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.preemption.internal.PreemptionAccess;
import io.berth.preemption.internal.PreemptionObserver;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.FailureSigner;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionSource;
import io.berth.services.internal.room.ComingRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes room for a pod that fits nowhere: finds the node where evicting pods of lower priority costs least, nominates the pod to it, and
 * evicts them. The evictions go on when the cycle is over; meanwhile the pod is kept out of the active queue.
 *
 * <p>The default profile has this plugin. To add a rule, {@linkplain io.berth.framework.Profile.Builder#replace replace} the plugin
 * {@link #NAME} with another factory:
 *
 * <pre>{@code
 * VictimEligibility spareDatabases = (preemptor, victim, node) -> victim.labels().containsKey("database")
 *     ? PreemptionEligibility.notEligible("databases are protected")
 *     : PreemptionEligibility.ELIGIBLE;
 * PreemptionRules rules = PreemptionRules.UPSTREAM.andVictim(spareDatabases);
 * PluginFactory preemption = DefaultPreemption.factory(DefaultPreemptionArgs.from(Map.of()), rules);
 * }</pre>
 *
 * <p>Who may preempt, who may be evicted and who is spared can be changed by {@link PreemptionRules} and by plugins with {@link
 * io.berth.framework.PreemptionExtensions}. Plugins that hold resources for nominated pods take part through
 * {@link io.berth.framework.NominationExtensions}.
 *
 * <p>{@link DefaultPreemptionArgs} bounds the number of nodes that are tried.
 *
 * <p>Source: pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go and pkg/scheduler/framework/preemption/preemption.go
 * (Preempt), v1.38.0-rc.0.
 */
public final class DefaultPreemption
    implements
      PostFilterPlugin,
      PodGroupPostFilterPlugin,
      PreEnqueuePlugin,
      EnqueueExtensions,
      RelevancePlugin,
      PreemptionExtensions,
      FailureSigner,
      RejectionSource,
      BuiltInPlugin {
  static {
    PreemptionAccess.BRIDGE.set(new PreemptionInternals());
  }

  /** The name under which it is configured. */
  public static final String NAME = "DefaultPreemption";

  private final Handle handle;
  private final PreemptionRules rules;
  private final PreemptionEvaluator evaluator;
  private final GangPreemption gangs;

  private DefaultPreemption(
      Handle handle, DefaultPreemptionArgs args, PreemptionRules rules, PreemptionObserver observer) {
    this.handle = handle;
    this.rules = rules;
    this.evaluator =
        PreemptionEvaluator.builder(handle, NAME).args(args).order(rules.order()).observer(observer).ownRules(this).build();
    this.gangs = new GangPreemption(handle, SchedulerServices.of(handle), this, rules.order());
  }

  /** Returns the plugin with kube-scheduler's arguments and rules, for a profile. */
  public static Profile.EnabledPlugin withDefaults() {
    return new Profile.EnabledPlugin(NAME, factory(DefaultPreemptionArgs.DEFAULT), 1);
  }

  /**
   * Returns a factory of the plugin with kube-scheduler's rules.
   *
   * @param args the bounds on the number of nodes that are tried
   */
  public static PluginFactory factory(DefaultPreemptionArgs args) {
    return factory(args, PreemptionRules.UPSTREAM);
  }

  /**
   * Returns a factory of the plugin with your own rules.
   *
   * @param args the bounds on the number of nodes that are tried
   * @param rules which pods may preempt, which may be evicted, and which are spared first
   */
  public static PluginFactory factory(DefaultPreemptionArgs args, PreemptionRules rules) {
    return factory(args, rules, PreemptionObserver.NONE);
  }

  /**
   * Returns a factory of the plugin that also reports each search for victims.
   *
   * @param args the bounds on the number of nodes that are tried
   * @param rules which pods may preempt, which may be evicted, and which are spared first
   * @param observer called with the candidate nodes, the rejected ones and the choice
   */
  static PluginFactory factory(DefaultPreemptionArgs args, PreemptionRules rules, PreemptionObserver observer) {
    Objects.requireNonNull(args, "args");
    Objects.requireNonNull(rules, "rules");
    Objects.requireNonNull(observer, "observer");
    PluginFactory factory = handle -> new DefaultPreemption(handle, args, rules, observer);
    return hasOwnRules(rules) ? (FactoryWithRules) factory::create : factory;
  }

  private static boolean hasOwnRules(PreemptionRules rules) {
    return !rules.victim().equals(VictimEligibility.ALL) || !rules.preemptor().equals(PreemptorEligibility.ALL);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean hasCustomRules() {
    return hasOwnRules(rules);
  }

  @Override
  public RejectionKind rejectionKind() {
    return RejectionKind.PRECEDENCE;
  }

  @Override
  public boolean isRelevantForPodResize() {
    return true;
  }

  @Override
  public Set<ResourceKind<?>> reads() {
    return Set.of(ResourceKind.POD_DISRUPTION_BUDGETS);
  }

  /** Pods are scheduled without these kinds. Evictions then wait for budgets; controllers only tell which pods come back. */
  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    Set<ResourceKind<?>> controllers = TerminationWait.isEnabled(handle) ? ComingRoom.OPTIONAL_KINDS : Set.of();
    return Stream.concat(reads().stream(), controllers.stream()).collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    return evaluator.preEnqueue(pod);
  }

  /** A lambda cannot register events, and most rules read labels. So a pod that one has refused is retried when those change. */
  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    List<ClusterEventWithHint<?>> events = new ArrayList<>(evaluator.eventsToRegister());
    if (hasOwnRules(rules)) {
      events.add(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.UPDATE_POD_LABEL));
      events.add(ClusterEventWithHint.on(EventResource.TARGET_POD, ActionType.UPDATE_POD_LABEL));
    }
    return events;
  }

  @Override
  public CompletionStage<PostFilterResult> postFilter(
      CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
    return CompletableFuture.completedStage(evaluator.preempt(state, pod, statuses));
  }

  @Override
  public PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> members) {
    return gangs.preempt(group, members);
  }

  @Override
  public PreemptionEligibility mayPreempt(PodInfo preemptor, EvictionCause cause) {
    String nominated = preemptor.resizeDeferred() ? "" : PreemptorCheck.nominatedNode(handle, preemptor);
    return rules.preemptor().forCause(cause).atTime(handle.timers().now()).eligibleToPreempt(preemptor, nominated, handle.snapshot());
  }

  @Override
  public VictimEligibility victimsOf(PodInfo preemptor, EvictionCause cause) {
    return rules.victim().forCause(cause);
  }

  /** A user's rules may read anything of the preemptor. */
  @Override
  public @Nullable Object failureSignature(CycleState state, PodInfo pod) {
    return rules.equals(PreemptionRules.UPSTREAM) ? pod.neverPreempts() : null;
  }
}
