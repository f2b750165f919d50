package io.berth.queues.internal.formats;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.queues.internal.accounting.Batch;
import io.berth.queues.internal.accounting.FindingReporter;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.resize.queues.Finding;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The phases of Volcano's PodGroups. Its Job controller and Kubeflow's training operator create pods only after a scheduler has moved the
 * group past {@code Pending}. Berth holds pods itself, so it sets {@code Inqueue} at once, and {@code Running} when the minimum is placed.
 */
public final class VolcanoPhases {
  private static final Logger LOG = LoggerFactory.getLogger(VolcanoPhases.class);
  /** Also the pause before a write is repeated. */
  private static final Duration DELAY = Duration.ofSeconds(1);
  private static final String PHASE = "phase";

  private final Handle handle;
  private final GroupObjects<SpecObject.VolcanoPodGroup> groups;
  private final Usage<String> pods;
  private final Batch due;
  private final Set<String> inFlight = new HashSet<>();
  /** The values that the profiles have for the argument. */
  private final Set<Boolean> modes = new HashSet<>();
  private boolean failing;

  private VolcanoPhases(Handle handle, GroupObjects<SpecObject.VolcanoPodGroup> groups, Usage<String> pods) {
    this.handle = handle;
    this.groups = groups;
    this.pods = pods;
    due = new Batch(handle, DELAY, this::keys, keys -> keys.forEach(this::write));
  }

  /** Writes the phases from now on, or else warns of the groups that stay without a phase and pods. All profiles share the work. */
  public static void follow(Handle handle, GroupObjects<SpecObject.VolcanoPodGroup> groups, Usage<String> pods, boolean writes) {
    VolcanoPhases phases = handle.shared(VolcanoPhases.class, () -> new VolcanoPhases(handle, groups, pods));
    if (phases.modes.add(writes)) {
      phases.begin(writes);
    }
  }

  private void begin(boolean writes) {
    Consumer<String> changed = writes ? due::add : new FindingReporter(handle, this::keys, this::findings)::changed;
    GroupObjects.onChange(groups.informer(), group -> List.of(group.getSpec(), phaseOf(group)), group -> {
      if (nextPhase(group) != null) {
        changed.accept(GroupObjects.keyOf(group));
      }
    });
    if (writes) {
      pods.addListener((before, after) -> Stream.ofNullable(after).filter(Charge::allocated).forEach(charge -> due.add(charge.key())));
    }
  }

  private List<String> keys() {
    return groups.informer().list().stream().map(GroupObjects::keyOf).toList();
  }

  private static String phaseOf(SpecObject group) {
    return GroupObjects.text(group.getStatus(), PHASE);
  }

  private static boolean isPending(SpecObject group) {
    return Set.of("", "Pending").contains(phaseOf(group));
  }

  private @Nullable String nextPhase(SpecObject group) {
    long minimum = group.getSpec().get("minMember") instanceof Number number ? number.longValue() : 1;
    if (pods.allocatedPods(GroupObjects.keyOf(group)) >= Math.max(1, minimum) && (isPending(group) || phaseOf(group).equals("Inqueue"))) {
      return "Running";
    }
    return isPending(group) ? "Inqueue" : null;
  }

  private List<Finding> findings(String key) {
    SpecObject.VolcanoPodGroup group = groups.get(key);
    return group == null || !isPending(group) || !pods.charges(key).isEmpty() ? List.of() : List.of(new Finding(
        ObjectRef.of(SpecObject.VolcanoPodGroup.KIND, group), "PhaseNotWritten", "PodGroup " + key + " is Pending and has no pods; if its "
            + "operator waits for the phase, as for a Volcano Job or a PyTorchJob, set the argument writePhase of "
            + PluginNames.VOLCANO_POD_GROUPS));
  }

  /** Volcano's CustomResourceDefinition has no subresource for the status, so the whole object is written. If it has one, that drops the phase. */
  private void write(String key) {
    SpecObject.VolcanoPodGroup group = groups.get(key);
    String phase = group == null ? null : nextPhase(group);
    if (group == null || phase == null) {
      return;
    }
    if (!inFlight.add(key)) {
      due.add(key);
      return;
    }
    var _ = handle.writes().update(SpecObject.VolcanoPodGroup.KIND, inPhase(group, phase))
        .thenCompose(
            outcome -> outcome instanceof WriteOutcome.Done<SpecObject.VolcanoPodGroup> done && !phaseOf(done.object()).equals(phase)
                ? handle.writes().updateStatus(SpecObject.VolcanoPodGroup.KIND, inPhase(done.object(), phase))
                : CompletableFuture.completedStage(outcome))
        .thenAcceptAsync(outcome -> written(key, outcome), handle.schedulingExecutor());
  }

  private static SpecObject.VolcanoPodGroup inPhase(SpecObject group, String phase) {
    var copy = new SpecObject.VolcanoPodGroup();
    copy.setMetadata(group.getMetadata());
    copy.setSpec(group.getSpec());
    Map<String, Object> status = new LinkedHashMap<>(requireNonNullElse(group.getStatus(), Map.of()));
    status.put(PHASE, phase);
    copy.setStatus(status);
    return copy;
  }

  private void written(String key, WriteOutcome<?> outcome) {
    inFlight.remove(key);
    if (outcome.isDone() || outcome instanceof WriteOutcome.NotFound) {
      failing = false;
      return;
    }
    if (!failing && !(outcome instanceof WriteOutcome.Conflict)) {
      failing = true;
      LOG.warn("the phase of PodGroup {} was not written, and is retried: {}", key, outcome.describe());
    }
    due.add(key);
  }
}
