package io.berth.services.internal.room;

import static io.berth.framework.internal.PluginExceptions.EVICTION_RULE;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRank;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.ports.RuleRefusals;
import io.berth.services.internal.room.OpenReservation.Slot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The victim rules of one decision: those of the profile's plugins, then those of the service.
 *
 * <p>A rule that fails is a refusal that names its plugin. That includes ranks and groups: if {@code groupOf} throws for a pod, its eviction
 * might break a gang, so the pod stays and the search goes on with other victims.
 */
final class PluginRules implements VictimRules {
  private static final PreemptionEligibility HAS_ROOM = PreemptionEligibility.notEligible("not eligible while room is held for the pod.");
  private static final PreemptionEligibility ARRIVING = PreemptionEligibility.notEligible("pods are being bound to room held for them");
  private static final PreemptionEligibility NEIGHBOUR_EVICTS =
      PreemptionEligibility.notEligible("not eligible while pods are being evicted from the nominated node.");

  private final RoomTracker room;
  private final List<PreemptionExtensions> plugins;
  private final String caller;
  private final EvictionCause cause;
  private final PodInfo preemptor;
  private final List<Rule> rules = new ArrayList<>(0);
  /** The custom plugins. Their ranks and groups are read for each victim, only to see whether that fails. */
  private final List<PreemptionExtensions> probed;
  private final Groups probedGroups;
  private final Groups groups;
  private final SignatureCheck signatures;
  private final ShortcutCheck check;
  private final Set<String> refusedBy = new TreeSet<>();
  private boolean hasCallerRefused;
  /** The time for which the rules are asked. */
  private final Instant now;

  private record Rule(PreemptionExtensions plugin, VictimEligibility victims) {}

  /** The caller is the plugin that asks, if it has rules of its own. It is not among those that {@link #refusedBy} names. */
  PluginRules(RoomTracker room, List<PreemptionExtensions> plugins, String caller, EvictionCause cause, PodInfo preemptor,
      Instant horizon) {
    this.room = room;
    this.plugins = plugins;
    this.caller = caller;
    this.cause = cause;
    this.preemptor = preemptor;
    this.now = room.handle().timers().now();
    this.probed = plugins.stream().filter(BuiltInPlugin::isCustom).toList();
    this.probedGroups = new Groups(room.handle(), probed);
    this.groups = new Groups(room.handle(), plugins);
    this.signatures = room.signatureCheck;
    this.check = room.held().shortcutCheck();
    for (PreemptionExtensions plugin : plugins) {
      VictimEligibility victims = PluginExceptions.get(plugin.name(), EVICTION_RULE, () -> victimsOf(plugin, horizon),
          failure -> (pod, victim, node) -> failed(failure));
      @SuppressWarnings("ReferenceEquality") // ALL is a sentinel
      boolean restricts = victims != VictimEligibility.ALL;
      if (restricts) {
        rules.add(new Rule(plugin, victims));
      }
    }
  }

  /** Returns all reasons against moving a pod, for which there is no preemptor. */
  static List<PreemptionEligibility.NotEligible> refusalsToMove(RoomTracker room, PodInfo pod, NodeInfo node) {
    List<PreemptionExtensions> plugins = room.pluginsOf(pod);
    List<PreemptionEligibility.NotEligible> refusals = new ArrayList<>();
    for (PreemptionExtensions plugin : plugins) {
      if (BuiltInPlugin.isCustom(plugin)) {
        refusals.addAll(customRefusalsToMove(room, plugin, pod, node));
      } else {
        refusals.addAll(askToMove(plugin, pod, node));
      }
    }
    var groups = new Groups(room.handle(), plugins);
    VictimGroup group = groups.of(pod);
    Optional.ofNullable(groups.failureFor(pod)).map(PluginRules::refusal).ifPresent(refusals::add);
    if (group != null && !group.isElastic(pod)) {
      refusals.add(new PreemptionEligibility.NotEligible(VictimRules.NEEDED_FOR_MINIMUM));
    }
    if (room.brake.mayEvict(pod) instanceof PreemptionEligibility.NotEligible braked) {
      refusals.add(braked);
    }
    return refusals;
  }

  private static List<PreemptionEligibility.NotEligible> askToMove(PreemptionExtensions plugin, PodInfo pod, NodeInfo node) {
    return PluginExceptions.get(plugin.name(), EVICTION_RULE, () -> plugin.refusalsToMove(pod, node), failure -> List.of(refusal(failure)));
  }

  private static List<PreemptionEligibility.NotEligible> customRefusalsToMove(RoomTracker room, PreemptionExtensions plugin, PodInfo pod,
      NodeInfo node) {
    Instant now = room.handle().timers().now();
    List<PreemptionEligibility.NotEligible> refusals = askToMove(plugin, pod, node).stream().map(each -> asOf(now, each)).toList();
    for (PreemptionEligibility.NotEligible refusal : refusals) {
      room.parts().rejectionKinds().noteRefusal(plugin.name());
      room.parts().ruleRefusals().report(new RuleRefusals.Refused(plugin.name(), refusal.reason(), true, null, node.name()));
      Optional.ofNullable(refusal.until()).ifPresent(room.parts().protectionEnds()::reportProtection);
    }
    return refusals;
  }

  /** Drops an end that no wait reaches. A retry at an end that has passed would only get the same answer, again and again. */
  private static PreemptionEligibility.NotEligible asOf(Instant now, PreemptionEligibility.NotEligible refusal) {
    Instant end = refusal.until();
    return end == null || (end.isAfter(now) && end.isBefore(Instant.MAX)) ? refusal
        : new PreemptionEligibility.NotEligible(refusal.reason(), refusal.plugin());
  }

  /** Returns why the rules protect a victim from each of the winners. Which winner needs which victim, only the search knows. */
  static Optional<String> protection(RoomTracker room, RoomRequest.Victim victim, RoomRequest request) {
    NodeInfo node = room.handle().planning().currentSnapshot().node(victim.pod().nodeName());
    if (node == null || room.isLeaving(victim.pod())) {
      return Optional.empty();
    }
    String reason = "";
    for (RoomRequest.Placement winner : request.placements()) {
      if (!(room.victimRules(victim.cause(), winner.pod()).mayEvict(victim.pod(), node) instanceof PreemptionEligibility.NotEligible not)) {
        return Optional.empty();
      }
      reason = not.reason();
    }
    return Optional.of("pod " + victim.pod().key() + " may not be evicted: " + reason);
  }

  private VictimEligibility victimsOf(PreemptionExtensions plugin, Instant horizon) {
    VictimEligibility rule = requireNonNull(plugin.victimsOf(preemptor, cause), "victimsOf returned null");
    return (rule instanceof MinRuntimeRule timed ? timed.lookingAheadTo(horizon) : rule).forCause(cause).atTime(now);
  }

  private PreemptionEligibility.NotEligible failed(PluginExceptions.Failure failure) {
    room.parts().searchFailures().searchFailed(preemptor, failure.message());
    return refusal(failure);
  }

  static PreemptionEligibility.NotEligible refusal(PluginExceptions.Failure failure) {
    return new PreemptionEligibility.NotEligible(failure.message(), failure.plugin());
  }

  @Override
  public PreemptionEligibility mayPreempt() {
    if (room.lacksBudgets()) {
      return PreemptionEligibility.notEligible(RoomTracker.UNREADABLE_BUDGETS);
    }
    if (!room.isManaged(preemptor) && room.winnerBrake.mayPreempt(preemptor) instanceof PreemptionEligibility.NotEligible stopped) {
      return stopped;
    }
    for (PreemptionExtensions plugin : plugins) {
      PreemptionEligibility answer = PluginExceptions.get(plugin.name(), EVICTION_RULE, () -> askForPreemptor(plugin), this::failed);
      if (answer instanceof PreemptionEligibility.NotEligible not) {
        return noted(plugin, reported(plugin, not, ""));
      }
    }
    if (probeRank(preemptor) instanceof PreemptionEligibility.NotEligible not) {
      return not;
    }
    if (room.isManaged(preemptor)) {
      return HAS_ROOM;
    }
    OpenReservation.Slot neighbour = cause == EvictionCause.PREEMPTION ? evictingNeighbour() : null;
    if (neighbour != null) {
      neighbour.retryLater(preemptor);
      return NEIGHBOUR_EVICTS;
    }
    return PreemptionEligibility.ELIGIBLE;
  }

  private PreemptionEligibility askForPreemptor(PreemptionExtensions plugin) {
    PreemptionEligibility answer = plugin.mayPreempt(preemptor, cause);
    if (check.isOn()) {
      check.expectSame("mayPreempt of " + plugin.name() + " for pod " + preemptor.key(), answer, () -> plugin.mayPreempt(preemptor, cause));
    }
    return answer;
  }

  /**
   * Returns another request on the preemptor's node whose victims there do not show as terminating yet. Its winner is counted on the node
   * already, so the preemptor's room seems to be taken, and it would evict further pods.
   */
  private OpenReservation.@Nullable Slot evictingNeighbour() {
    OpenReservation.Slot own = room.slotOf(preemptor);
    return own == null ? null
        : room.slotsOn(own.placement.node()).stream().filter(other -> other.reservation.number > own.reservation.number)
            .filter(other -> other.reservation.hasRunningVictimOn(own.placement.node())).findFirst().orElse(null);
  }

  @Override
  public PreemptionEligibility mayEvict(PodInfo victim, NodeInfo node) {
    for (Rule rule : rules) {
      if (ask(rule, victim, node) instanceof PreemptionEligibility.NotEligible not) {
        return noted(rule.plugin, reported(rule.plugin, not, node.name()));
      }
    }
    if (!probed.isEmpty() && probeGroupAndRank(victim) instanceof PreemptionEligibility.NotEligible not) {
      return not;
    }
    if (room.hangs(victim) && room.avoidsHangingPods(preemptor)) {
      String name = victim.namespace().equals(preemptor.namespace()) ? "pod " + victim.name() : "a pod of another namespace";
      return PreemptionEligibility.notEligible(name + " hangs in Terminating");
    }
    OpenReservation.Slot arriving = room.slotOf(victim);
    if (arriving != null && arriving.reservation.isExclusive() && !arriving.isResize() && !preemptor.isSystemCritical()) {
      arriving.retryLater(preemptor);
      return ARRIVING;
    }
    return cause.isPreemption() ? PreemptionEligibility.ELIGIBLE : room.brake.mayEvict(victim);
  }

  private PreemptionEligibility ask(Rule rule, PodInfo victim, NodeInfo node) {
    try {
      PreemptionEligibility answer = requireNonNull(rule.victims.eligibleAsVictim(preemptor, victim, node), "it returned null");
      if (check.isOn()) {
        check.expectSame("eligibleAsVictim of " + rule.plugin.name() + " for pod " + victim.key(), answer,
            () -> rule.victims.eligibleAsVictim(preemptor, victim, node));
      }
      if (cause == EvictionCause.PREEMPTION) {
        signatures.answered(rule.plugin.name(), rule.victims, preemptor, victim, node, answer);
      }
      return answer;
    } catch (Exception e) {
      return failed(PluginExceptions.report(rule.plugin.name(), EVICTION_RULE, e));
    }
  }

  private PreemptionEligibility probeGroupAndRank(PodInfo victim) {
    probedGroups.of(victim);
    PluginExceptions.Failure failure = probedGroups.failureFor(victim);
    if (failure == null) {
      return probeRank(victim);
    }
    refusedBy.add(failure.plugin());
    return failed(failure);
  }

  private PreemptionEligibility probeRank(PodInfo pod) {
    for (PreemptionExtensions plugin : probed) {
      try {
        plugin.rankOf(pod);
      } catch (Exception e) {
        return noted(plugin, failed(PluginExceptions.report(plugin.name(), EVICTION_RULE, e)));
      }
    }
    return PreemptionEligibility.ELIGIBLE;
  }

  /** Passes on the reason and the end that a user's rule has given. Berth's own rules explain their refusals and report their ends. */
  private PreemptionEligibility.NotEligible reported(PreemptionExtensions plugin, PreemptionEligibility.NotEligible answer, String node) {
    if (plugin instanceof BuiltInPlugin builtIn && !builtIn.hasCustomRules()) {
      return answer;
    }
    PreemptionEligibility.NotEligible refusal = asOf(now, answer);
    room.parts().ruleRefusals().report(new RuleRefusals.Refused(plugin.name(), refusal.reason(), cause.isPlan(), preemptor, node));
    Instant end = refusal.until();
    if (end != null && cause.isPlan()) {
      room.parts().protectionEnds().reportProtection(end);
    } else if (end != null) {
      room.parts().protectionEnds().retryAfterRule(end, now, preemptor, room.handle());
    }
    return refusal;
  }

  private PreemptionEligibility noted(PreemptionExtensions plugin, PreemptionEligibility.NotEligible refusal) {
    if (!probed.isEmpty()) {
      room.parts().rejectionKinds().noteRefusal(plugin.name());
    }
    if (plugin.name().equals(caller)) {
      hasCallerRefused = true;
    } else {
      refusedBy.add(requireNonNullElse(refusal.plugin(), plugin.name()));
    }
    return refusal;
  }

  String caller() {
    return caller;
  }

  boolean hasCallerRefused() {
    return hasCallerRefused;
  }

  @Override
  public @Nullable VictimGroup groupOf(PodInfo pod) {
    return groups.of(pod);
  }

  @Override
  public VictimRank rankOf(PodInfo pod) {
    for (PreemptionExtensions plugin : plugins) {
      VictimRank rank = PluginExceptions.getOrNull(plugin.name(), "rankOf", () -> plugin.rankOf(pod));
      if (rank != null) {
        return rank;
      }
    }
    return new VictimRank(pod.priority(), false);
  }

  @Override
  public boolean allowsAll() {
    return rules.isEmpty() && cause.isPreemption();
  }

  @Override
  public @Nullable Object signature() {
    List<Object> parts = new ArrayList<>(rules.size());
    for (Rule rule : rules) {
      Object part = PluginExceptions.getOrNull(rule.plugin.name(), "victimSignature", () -> rule.victims.victimSignature(preemptor));
      if (part == null || signatures.isOn()) {
        return null;
      }
      parts.add(List.of(rule.plugin.name(), rule.victims.getClass(), part));
    }
    return cause.isPreemption() ? parts : null;
  }

  @Override
  public Set<String> refusedBy() {
    return Collections.unmodifiableSet(refusedBy);
  }
}
