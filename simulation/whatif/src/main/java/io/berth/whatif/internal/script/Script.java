package io.berth.whatif.internal.script;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.Plurals;
import io.berth.simulator.internal.ClusterKinds;
import io.berth.whatif.internal.timeline.TimeText;
import io.berth.whatif.internal.workload.CustomSteps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Timed changes, in time order; those of one moment in the order of the file. */
public record Script(List<Step> steps) {

  /** No changes. */
  public static final Script EMPTY = new Script(List.of());

  /** Copies the list. */
  public Script {
    steps = List.copyOf(steps);
  }

  /** The objects that steps bring, in the order of the steps. */
  public List<Manifest> brings() {
    return actions().flatMap(action -> action instanceof Action.Put put ? put.manifests().stream() : Stream.of()).toList();
  }

  private Stream<Action> actions() {
    return steps.stream().map(Step::action)
        .flatMap(action -> action instanceof Action.Sequence all ? all.parts().stream() : Stream.of(action));
  }

  /** Returns the script in which the steps on custom workloads act on their Deployments. For Berth's own commands. */
  public Script translatedBy(CustomSteps custom, Problems problems) {
    return new Script(steps.stream().map(step -> new Step(step.at, step.origin, step.text, translated(step, custom, problems))).toList());
  }

  private static Action translated(Step step, CustomSteps custom, Problems problems) {
    if (step.action instanceof Action.Put put) {
      List<Manifest> stored = put.manifests().stream().filter(manifest -> custom.isStored(manifest.object())).toList();
      List<Manifest> deployments = custom.put(put.manifests(), put.replace());
      return new Action.Sequence(List.of(new Action.Put(stored, put.replace()), new Action.Put(deployments, true)));
    }
    if (step.action instanceof Action.DeleteAnyJob any) {
      Action.Target named = any.ofCustom().target();
      return custom.find(Objects.requireNonNull(named.watched()), named.namespace(), named.name()).isEmpty()
          ? new Action.Delete(new Action.Target(Action.TargetKind.OTHER, named.namespace(), named.name(), ClusterKinds.JOBS), false)
          : translated(new Step(step.at, step.origin, step.text, any.ofCustom()), custom, problems);
    }
    if (!(step.action instanceof Action.Delete delete) || delete.target().watched() == null) {
      return step.action;
    }
    Action.Target target = delete.target();
    ResourceKind<?> kind = Objects.requireNonNull(target.watched());
    List<HasMetadata> found = custom.find(kind, target.namespace(), target.name());
    var endPods = new Action.Put(found.stream().flatMap(each -> custom.delete(new Manifest(each, step.origin)).stream()).toList(), true);
    if (target.kind() != Action.TargetKind.CUSTOM) {
      return new Action.Sequence(List.of(delete, endPods));
    }
    if (found.isEmpty()) {
      String what = "there is no " + target + " of the API group " + kind.group() + " at that time";
      problems.error(new Problem(step.origin, "", "", what, "check the name and the namespace, or create it first"));
    }
    return endPods;
  }

  /** Returns a script with further steps. Of those at one moment, this script's are first. */
  public Script and(List<Step> more) {
    return new Script(Stream.concat(steps.stream(), more.stream()).sorted(Comparator.comparing(Step::at)).toList());
  }

  /** Returns whether a step may change an existing object of this kind, which is that of nodes or one that a plugin watches. */
  public boolean changes(ResourceKind<?> kind) {
    return actions().anyMatch(action -> changes(action, kind));
  }

  private static boolean changes(Action action, ResourceKind<?> kind) {
    if (action instanceof Action.Put put) {
      return put.replace() && put.manifests().stream().map(Manifest::object).anyMatch(kind::describes);
    } else if (action instanceof Action.Patch patch) {
      return kind.equals(patch.target().kind() == Action.TargetKind.NODE ? ResourceKind.NODES : patch.target().watched());
    }
    return action instanceof Action.OnNode && kind.equals(ResourceKind.NODES);
  }

  /** Warns of the steps that a run with this end does not reach. */
  public void warnOfStepsAfter(Duration end, Problems problems) {
    List<Step> late = steps.stream().filter(step -> step.at.compareTo(end) > 0).toList();
    if (!late.isEmpty()) {
      Step first = late.getFirst();
      String what = "the run ends at " + TimeText.of(end) + ", and leaves out " + Plurals.count(late.size(), "step") + " from "
          + TimeText.of(first.at) + " on";
      problems.warning("late steps", new Problem(first.origin, "", "", what, "raise --until to play the whole script"));
    }
  }

  /**
   * One change.
   *
   * @param at since the start
   * @param origin where it stands
   * @param text the step in a few words
   */
  public record Step(Duration at, Origin origin, String text, Action action) {
    /** Returns a step that creates an object. */
    public static Step creating(Duration at, Manifest manifest) {
      return new Step(at, manifest.origin(), "create " + manifest.subject(), new Action.Put(List.of(manifest), false));
    }
  }
}
