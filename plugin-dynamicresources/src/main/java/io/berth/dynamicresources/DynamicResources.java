package io.berth.dynamicresources;

import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.ClaimWrites;
import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.allocator.ClaimDevices;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimTracker;
import io.berth.dynamicresources.internal.claims.ClaimUsers;
import io.berth.framework.Cancellation;
import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FeatureGates;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeScoreList;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PluginFactory;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.PreScorePlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.ReservePlugin;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.devices.DeviceTotals;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.FailureSigner;
import io.berth.services.internal.base.JointAllocator;
import io.berth.services.internal.base.LeftoverClaims;
import io.berth.services.internal.base.PlacedPodExplanation;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionSource;
import io.berth.services.internal.ports.EarlyNomination;
import io.berth.services.internal.ports.QueueRules;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The plugin for dynamic resource allocation (DRA), which gives pods the devices that they claim. Filter searches the ResourceSlices of
 * each node for devices that satisfy the pod's ResourceClaims. Reserve sets those of the chosen node aside, and PreBind writes the
 * allocation.
 *
 * <p>The default profile has this plugin. With the feature gate {@code DRAPreemption}, a pod can also preempt for devices. They are then
 * held for it until the claims of its victims are released and it is bound, so that no pod of equal or lower priority takes them
 * meanwhile. This is called <em>claim nomination</em>:
 *
 * <pre>{@code
 * Scenario.withNodes(node("n1")).gate(FeatureGates.DRA_PREEMPTION, true).withClaimController()
 *     .with(deviceClass("gpu"), slice("n1", "gpu-0"), claim("old", "gpu", 1), claim("new", "gpu", 1))
 *     .running(pod("batch").claims("old").on("n1"))
 *     .arrives(pod("urgent").priority(10).claims("new"))
 *     .then(stage -> assertThat(stage.devicesHeldFor("urgent")).containsExactly("n1/gpu-0"))
 *     .after(Duration.ofMinutes(1))
 *     .then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("batch"))
 *     .run();
 * }</pre>
 *
 * <p>{@link DynamicResourcesArgs} has the settings, and {@link DeviceHolds} shows the held devices. {@code Allocator} finds devices
 * without a scheduler. To hold a resource of your own in the same way, implement {@link io.berth.framework.NominationExtensions}.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go, v1.38.0-rc.0.
 */
public final class DynamicResources
    implements
      PreEnqueuePlugin,
      EnqueueExtensions,
      PreFilterPlugin,
      FilterPlugin,
      PostFilterPlugin,
      PodGroupPostFilterPlugin,
      PreScorePlugin,
      ScorePlugin,
      ScoreExtensions,
      ReservePlugin,
      PreBindPlugin,
      NominationExtensions,
      VictimExtensions,
      TrialExtensions,
      JointAllocator,
      FailureSigner,
      RejectionSource,
      BuiltInPlugin {
  /** The plugin's name. */
  public static final String NAME = PluginName.DYNAMIC_RESOURCES;

  /** The plugin's weight in the default profile. */
  public static final int WEIGHT = 2;

  private static final Status NO_STATE = Status.error("not found").withPlugin(NAME);

  private final Handle handle;
  private final FeatureGates gates;
  private final Lister<ResourceClaim> claimLister;
  private final DeviceManager manager;
  private final DevicePreemption preemption;
  private final PodClaims podClaims;
  private final DepartedPods departed;
  private final TrialClaims trial;
  private final ClaimHints hints;
  private final ClaimPreFilter preFilter;
  private final ClaimFilter filter;
  private final NodeResourceClaims nodeResources;
  private final OneGpuOffer oneOffer;
  private final GateAdvice gateAdvice;
  private final WideDeviceAdvice wideAdvice;
  private final Supplier<QueueRules> queueRules;
  private final FilterSignatures signatures;
  private final ClaimPostFilter postFilter;
  private final ClaimReserve reserve;
  private final ClaimPreBind preBind;

  private DynamicResources(Handle handle, DynamicResourcesArgs args) {
    this.handle = handle;
    SchedulerServices services = SchedulerServices.of(handle);
    gates = handle.featureGates();
    manager = DeviceManager.of(handle);
    claimLister = handle.lister(ResourceKind.RESOURCE_CLAIMS);
    preemption = manager.preemption();
    ClaimTracker claims = manager.claims();
    ClaimWrites writes = new ClaimWrites(handle);
    ExtendedResources extendedResources = SpecialClaims.of(handle, claims, manager.specialClaims(), writes);
    boolean conditions = DynamicResourcesArgs.hasBindingConditions(gates);
    BindingConditions binding = conditions ? new BindingConditions(args.effectiveBindingTimeout()) : null;
    BindingWaits waits = binding == null ? null : new BindingWaits(handle, claims, binding);
    if (waits != null) {
      claims.addListener(waits);
    }
    claims.addListener(new EqualClaims(handle.queueOrder()));
    var options = new ClaimPreFilter.Options(args.effectiveFilterTimeout(gates), gates.enabled(FeatureGates.DRA_PRIORITIZED_LIST), binding);
    var writers = new ClaimPreBind.Writers(new ClaimBinder(writes, claims, handle.timers(), conditions), manager.reservations());
    podClaims = new PodClaims(claims);
    departed = new DepartedPods(handle, manager);
    trial = new TrialClaims(manager, extendedResources, handle, services.held);
    manager.linkOf(handle.profileName()).follow(trial);
    hints = new ClaimHints(podClaims, users(handle));
    preFilter = new ClaimPreFilter(manager, podClaims, trial, handle, services.held, services.precedence, services.retries, options);
    filter = new ClaimFilter(manager.allocator(), extendedResources, preemption, services.undecidedNodes);
    nodeResources = new NodeResourceClaims(handle, manager, podClaims, trial, filter);
    manager.rules().answerFrom(trial, nodeResources);
    oneOffer = new OneGpuOffer(handle, services.rules, manager);
    gateAdvice = new GateAdvice(handle, services.shareRules, manager, filter);
    wideAdvice = new WideDeviceAdvice(handle, manager, filter);
    queueRules = services.queueRules;
    signatures = new FilterSignatures(manager, trial, extendedResources, queueRules);
    postFilter = new ClaimPostFilter(manager, writes, extendedResources, preFilter, trial);
    reserve = new ClaimReserve(manager, extendedResources, handle, services.queueRules);
    preBind = new ClaimPreBind(handle, claims, writers, extendedResources, waits);
  }

  /** Returns the index of pods by claim, which only pre-hints need. */
  private static @Nullable ClaimUsers users(Handle handle) {
    if (!handle.featureGates().enabled(FeatureGates.SCHEDULER_PRE_QUEUEING_HINTS)) {
      return null;
    }
    ClaimUsers users = new ClaimUsers();
    handle.informer(ResourceKind.PODS).addHandler(users);
    return users;
  }

  /**
   * Makes the plugin with these arguments.
   *
   * @throws io.berth.framework.config.InvalidArgsException when the plugin is made, if the gates do not allow the arguments
   */
  public static PluginFactory factory(DynamicResourcesArgs args) {
    return handle -> new DynamicResources(handle, args.checked(handle.featureGates()));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public RejectionKind rejectionKind() {
    return RejectionKind.DEVICES;
  }

  /** The other rejections pass, such as that for a claim which is being deallocated. */
  @Override
  public boolean holdsWithAnyPods(Status rejection) {
    return ClaimFilter.lacksDevices(rejection) || SpecialClaimTemplate.isItsRejection(rejection) || !missingIn(rejection).isEmpty();
  }

  @Override
  public List<String> missingIn(Status rejection) {
    return ClaimPreFilter.missingClassIn(rejection).stream().toList();
  }

  @Override
  public Set<ResourceKind<?>> reads() {
    Set<ResourceKind<?>> kinds = new LinkedHashSet<>();
    kinds.add(ResourceKind.RESOURCE_CLAIMS);
    kinds.add(ResourceKind.RESOURCE_SLICES);
    kinds.add(ResourceKind.DEVICE_CLASSES);
    if (SliceFeed.hasTaintRules(gates)) {
      kinds.add(ResourceKind.DEVICE_TAINT_RULES);
    }
    return kinds;
  }

  /** Pods without devices need none of these kinds, and servers before 1.37 have no DeviceTaintRules. */
  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return reads();
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    ActionType addOrUpdate = ActionType.ADD.or(ActionType.UPDATE);
    ActionType nodeChanges = ActionType.ADD.or(ActionType.UPDATE_NODE_LABEL).or(ActionType.UPDATE_NODE_ALLOCATABLE);
    ClusterEvent<ResourceClaim> claimChanges = ClusterEvent.of(ResourceKind.RESOURCE_CLAIMS.events(), addOrUpdate.or(ActionType.DELETE));
    List<ClusterEventWithHint<?>> events = new ArrayList<>();
    events.add(ClusterEventWithHint.of(EventResource.NODE, nodeChanges));
    events.addAll(preemption.events(new ClusterEventWithHint<>(claimChanges, hints::afterClaimChange, hints::beforeClaimChange)));
    events.add(
        ClusterEventWithHint.of(EventResource.TARGET_POD, ActionType.UPDATE_POD_GENERATED_RESOURCE_CLAIM, hints::afterTargetPodUpdate));
    events.add(ClusterEventWithHint.of(ResourceKind.DEVICE_CLASSES.events(), addOrUpdate));
    events.add(ClusterEventWithHint.of(ResourceKind.RESOURCE_SLICES.events(), addOrUpdate));
    if (gates.enabled(FeatureGates.DRA_OPTIONAL_NODE_OPERATIONS)) {
      events.add(
          ClusterEventWithHint.of(EventResource.NODE, ActionType.UPDATE_NODE_DECLARED_FEATURE, ClaimHints::afterDeclaredFeaturesChange));
    }
    events.addAll(nodeResources.events());
    events.addAll(oneOffer.events());
    return events;
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    return podClaims.of(pod.pod()) instanceof PodClaims.Lookup.Missing missing
        ? ClaimFilter.unresolvable(missing.reason())
        : Status.SUCCESS;
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    String joinedNode = JointDevices.nodeToJoin(state);
    ClaimPreFilter.Outcome outcome = preFilter.look(pod, joinedNode == null ? List.of() : trial.claimsToJoin(pod, joinedNode));
    if (PlacedPodExplanation.isMarked(state) && !outcome.state().isEmpty()) {
      outcome = preFilter.withOwnClaimsReleased(pod, outcome.state());
    }
    state.write(ClaimsState.KEY, outcome.state());
    if (outcome.state().specialIndex() >= 0) {
      state.write(DeviceTotals.KEY, manager.totals());
    }
    if (outcome.rejection() != null) {
      return PreFilterDecision.reject(outcome.rejection());
    }
    if (outcome.state().isEmpty()) {
      return oneOffer.resourcesAtStake(pod).isEmpty() ? PreFilterDecision.SKIP : PreFilterDecision.ALL_NODES;
    }
    if (!claimLister.isAvailable()) {
      return PreFilterDecision.reject(Status.unresolvable("ResourceClaims cannot be listed, so it is unknown which devices are free"));
    }
    preemption.preFilter(state, preFilter.afterGivingUp(pod, outcome.state().demand(), List.of()));
    nodeResources.preFilter(state, outcome.state(), pod);
    return PreFilterDecision.ALL_NODES;
  }

  @Override
  public @Nullable PreFilterExtensions preFilterExtensions() {
    return preemption.preFilterExtensions();
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    if (claims == null) {
      return NO_STATE;
    }
    Status status = claims.isEmpty() ? Status.SUCCESS : nodeResources.filter(state, claims, pod, node);
    return status.isSuccess() ? oneOffer.filter(pod, node) : status;
  }

  @Override
  public List<String> explainRejection(CycleState state, PodInfo pod, NodeInfo node) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    return claims == null
        ? List.of()
        : Stream.concat(filter.explain(state, claims, pod, node).stream(), gateAdvice.explain(claims, pod, node).stream()).toList();
  }

  @Override
  public @Nullable Object filterSignature(CycleState state, PodInfo pod) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    List<ResourceName> atStake = oneOffer.resourcesAtStake(pod);
    if (!atStake.isEmpty()) {
      return claims != null && claims.isEmpty() ? atStake : null;
    }
    return claims == null || NodeResourceClaims.concern(state) ? null : signatures.of(state, claims, pod);
  }

  /**
   * Score and Reserve search again on a node that passed by a cached result. The search depends on the pod itself only on its nominated
   * node, for which no result is cached.
   */
  @Override
  public boolean isFilterPure() {
    return true;
  }

  /** Runs Filter on a node that passed by a cached result, so that the state has the node's devices. */
  private Status findDevices(CycleState state, ClaimsState claims, PodInfo pod, @Nullable NodeInfo node) {
    boolean mayBeCached = node != null && claims.search() != null;
    return mayBeCached && claims.onNode(node.name()) == null ? filter.filter(state, claims, pod, node) : Status.SUCCESS;
  }

  @Override
  public CompletionStage<PostFilterResult> postFilter(
      CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
    nodeResources.clearStaleEntries(pod);
    ClaimsState claims = state.find(ClaimsState.KEY);
    if (claims == null) {
      return CompletableFuture.completedFuture(new PostFilterResult(NO_STATE, NominatingInfo.NOOP));
    }
    gateAdvice.warnOnce(pod, () -> claims, node -> mayYieldToEvictions(statuses.get(node.name())));
    Optional<PostFilterResult> advice = wideAdvice.of(claims, pod, statuses);
    return postFilter.giveUp(claims, pod).thenApply(result -> result.status().reasons().isEmpty() ? advice.orElse(result) : result)
        .thenApply(result -> awaitingQueues(result, claims.demand().claims().stream()));
  }

  /** A pod whose queues have ruled out some alternatives is also retried when they may afford more. */
  private PostFilterResult awaitingQueues(PostFilterResult result, Stream<ClaimInfo> claims) {
    if (result.status().code() != Code.UNSCHEDULABLE
        || claims.allMatch(claim -> queueRules.get().alternatives().restrictionsOf(claim.key()).isEmpty())) {
      return result;
    }
    Set<String> plugins = new LinkedHashSet<>(result.waitsFor());
    plugins.addAll(queueRules.get().alternatives().plugins());
    return new PostFilterResult(result.status(), result.nominating(), plugins);
  }

  private static boolean mayYieldToEvictions(Status status) {
    return status.code() == Code.UNSCHEDULABLE || NAME.equals(status.plugin());
  }

  @Override
  public PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> members) {
    members.forEach(nodeResources::clearStaleEntries);
    members.stream().filter(ClaimRelease::mayNeedDevices).limit(1)
        .forEach(member -> gateAdvice.warnOnce(member, () -> preFilter.look(member).state(), node -> true));
    return awaitingQueues(postFilter.giveUpLeftovers(members), members.stream().flatMap(manager.release()::namedBy));
  }

  @Override
  public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    boolean matters = gates.enabled(FeatureGates.DRA_PRIORITIZED_LIST) && claims != null && PrioritizedScore.matters(claims);
    return matters ? Status.SUCCESS : Status.SKIP;
  }

  @Override
  public long score(CycleState state, PodInfo pod, NodeInfo node) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    if (claims == null || !findDevices(state, claims, pod, node).isSuccess()) {
      return 0;
    }
    NodeAllocation found = claims.onNode(node.name());
    return found == null ? 0 : PrioritizedScore.score(claims, found);
  }

  @Override
  public ScoreExtensions scoreExtensions() {
    return this;
  }

  @Override
  public Status normalizeScore(CycleState state, PodInfo pod, NodeScoreList scores) {
    ScoreExtensions.defaultNormalizeScore(MAX_NODE_SCORE, false, scores);
    return Status.SUCCESS;
  }

  @Override
  public Status reserve(CycleState state, PodInfo pod, String nodeName) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    if (claims == null) {
      return NO_STATE;
    }
    Status found = claims.isEmpty() ? Status.SUCCESS : findDevices(state, claims, pod, handle.snapshot().node(nodeName));
    Status status = found.isError() ? found : reserve.reserve(claims, pod, nodeName);
    if (status.isSuccess()) {
      preemption.reserved(pod, claims.demand());
      NodeAllocation onNode = claims.isEmpty() ? null : claims.onNode(nodeName);
      if (onNode != null && onNode.special() != null) {
        EarlyNomination.request(state, nodeName); // the next leader deletes the claim for extended resources of a pod that is not bound
      }
    }
    return status;
  }

  @Override
  public void unreserve(CycleState state, PodInfo pod, String nodeName) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    if (claims != null) {
      reserve.unreserve(claims, pod, nodeName);
    }
    preemption.unreserved(pod);
  }

  @Override
  public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    if (claims == null) {
      return new PreFlightDecision.Fail(NO_STATE);
    }
    return claims.isEmpty() && !nodeResources.hasStaleEntries(pod) ? new PreFlightDecision.Skip(true) : new PreFlightDecision.Run(true);
  }

  @Override
  public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    return claims == null
        ? CompletableFuture.completedFuture(NO_STATE)
        : preBind.bind(claims, pod, nodeName, cancellation, nodeResources.preBind(state, pod, nodeName));
  }

  @Override
  public void removedInTrial(PodInfo pod) {
    trial.removed(pod);
  }

  @Override
  public void placedInTrial(CycleState state, PodInfo pod) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    if (claims != null) {
      trial.placed(claims, pod);
    }
  }

  @Override
  public boolean canJoin(PodInfo pod, String node) {
    return !trial.claimsToJoin(pod, node).isEmpty();
  }

  @Override
  public CycleState stateToJoin(String node) {
    return JointDevices.stateToJoin(node);
  }

  @Override
  public Consumer<CycleState> keepDevices() {
    Map<String, ClaimDevices> found = trial.found();
    return state -> JointDevices.keep(state, found);
  }

  @Override
  public LeftoverClaims leftovers() {
    return new TrialLeftovers(manager, trial);
  }

  @Override
  public void trialEnded() {
    trial.reset();
  }

  @Override
  public List<PodInfo> departedPods(Set<String> nodeNames) {
    return departed.on(nodeNames);
  }

  @Override
  public List<String> unreleased(PodInfo victim) {
    List<String> settling = preemption.lifecycle().map(lifecycle -> lifecycle.unreleased(victim)).orElse(List.of());
    return settling.isEmpty() ? departed.unreleasedBy(victim) : settling;
  }

  // The remaining callbacks do nothing unless the gate DRAPreemption is on.

  @Override
  public @Nullable Object prepareNomination(CycleState state, PodInfo pod, String nodeName, List<PodInfo> victims) {
    return preemption.lifecycle().map(lifecycle -> lifecycle.prepareNomination(state, pod, nodeName, victims)).orElse(null);
  }

  @Override
  public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
    preemption.lifecycle().ifPresent(lifecycle -> lifecycle.addNomination(pod, nodeName, data));
  }

  @Override
  public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
    preemption.lifecycle().ifPresent(lifecycle -> lifecycle.removeNomination(pod, nodeName, reason));
  }

  @Override
  public void assumeVictim(PodInfo victim) {
    preemption.lifecycle().ifPresent(lifecycle -> lifecycle.assumeVictim(victim));
  }

  @Override
  public void forgetVictims(PodInfo preemptor, String nodeName, List<PodInfo> victims) {
    preemption.lifecycle().ifPresent(lifecycle -> lifecycle.forgetVictims(preemptor, nodeName, victims));
  }

  @Override
  public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nodeName) {
    return preemption.lifecycle().map(lifecycle -> lifecycle.podEligibleToPreempt(pod, nodeName)).orElse(PreemptionEligibility.ELIGIBLE);
  }

  @Override
  public @Nullable Object failureSignature(CycleState state, PodInfo pod) {
    ClaimsState claims = state.find(ClaimsState.KEY);
    return claims == null || NodeResourceClaims.concern(state) ? null : EqualClaims.signatureOf(claims, pod);
  }
}
