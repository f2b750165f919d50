package io.berth.app.script;

import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.Origin;
import io.berth.framework.cluster.ResourceKind;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Timed changes, in time order; those of one moment in the order of the file.
 *
 * @hidden not API
 */
public record Script(List<Step> steps) {

  /** No changes. */
  public static final Script EMPTY = new Script(List.of());

  /** Copies the list. */
  public Script {
    steps = List.copyOf(steps);
  }

  /** The objects that steps bring, in the order of the steps. */
  public List<Manifest> brings() {
    return steps.stream().flatMap(step -> step.action() instanceof Action.Put put ? put.manifests().stream() : Stream.of()).toList();
  }

  /** Returns a script with further steps. Of those at one moment, this script's are first. */
  public Script and(List<Step> more) {
    return new Script(Stream.concat(steps.stream(), more.stream()).sorted(Comparator.comparing(Step::at)).toList());
  }

  /** Returns whether a step may change an existing object of this kind, which is that of nodes or one that a plugin watches. */
  public boolean changes(ResourceKind<?> kind) {
    return steps.stream().map(Step::action).anyMatch(action -> changes(action, kind));
  }

  private static boolean changes(Action action, ResourceKind<?> kind) {
    if (action instanceof Action.Put put) {
      return put.replace() && put.manifests().stream().map(Manifest::object).anyMatch(kind::describes);
    } else if (action instanceof Action.Patch patch) {
      return kind.equals(patch.target().kind() == Action.TargetKind.NODE ? ResourceKind.NODES : patch.target().watched());
    }
    return action instanceof Action.OnNode && kind.equals(ResourceKind.NODES);
  }

  /** Returns whether a step resizes pods. */
  public boolean resizes() {
    return steps.stream().anyMatch(step -> step.action() instanceof Action.Resize);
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
