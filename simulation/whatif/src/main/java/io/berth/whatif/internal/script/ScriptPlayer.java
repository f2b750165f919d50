package io.berth.whatif.internal.script;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.internal.PatchReader;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RefusedException;
import io.berth.whatif.internal.resize.Proposal;
import io.berth.whatif.internal.resize.ResizeRequest;
import io.berth.whatif.internal.resize.ResizeSimulation;
import io.berth.whatif.internal.script.Action.Target;
import io.berth.whatif.internal.workload.Applier;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.Fields;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.RunTimes;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plays the steps of a script. What a step cannot do becomes an error with its position. */
public final class ScriptPlayer {

  private final ControlPlane plane;
  private final InMemoryCluster cluster;
  private final Problems problems;
  private final Targets targets;
  private final PatchReader patches;
  private @Nullable ResizeSimulation resizes;

  private ScriptPlayer(ControlPlane plane, Collection<ResourceKind<?>> kinds, Problems problems) {
    this.plane = plane;
    this.problems = problems;
    cluster = plane.cluster();
    targets = new Targets(plane, problems);
    patches = new PatchReader(problems, kinds);
  }

  /** Returns a player whose steps take effect as the simulation's time passes. */
  public static ScriptPlayer on(ControlPlane plane, Collection<ResourceKind<?>> kinds, Problems problems) {
    return new ScriptPlayer(plane, kinds, problems);
  }

  /** Sends resizes through this simulation instead of storing them unchecked. */
  public void resizeThrough(ResizeSimulation simulation) {
    resizes = simulation;
  }

  /** Plays one step now. */
  public void play(Script.Step step) {
    try {
      plane.userChanged();
      act(step.action(), step.origin());
    } catch (RefusedException e) {
      error(step.origin(), "an API server would refuse it: " + e.getMessage(), "correct the step");
    }
  }

  private void act(Action action, Origin origin) {
    switch (action) {
      case Action.Put put -> {
        plane.apply(put.manifests(), put.replace() ? Applier.Mode.FORCE : Applier.Mode.CREATE);
        warnOfNodesWithoutTheirSlices(put.manifests(), origin);
      }
      case Action.Sequence sequence -> sequence.parts().forEach(part -> act(part, origin));
      case Action.Delete delete -> targets.findToDelete(delete.target(), origin).forEach(object -> delete(object, delete));
      case Action.DeleteAnyJob _ -> throw new IllegalStateException("the script was not passed to translatedBy: " + origin);
      case Action.Finish finish -> pods(finish.target(), origin).filter(pod -> !PodPhases.isFinished(pod))
          .forEach(pod -> cluster.update(PodStates.exited(pod, finish.exitCode(), plane.now())));
      case Action.Patch patch -> patch(patch, origin);
      case Action.OnNode on ->
          targets.find(on.target(), origin).forEach(node -> on.operation().accept(plane.nodes(), node.getMetadata().getName()));
      case Action.Scale scale -> targets.find(scale.target(), origin).forEach(workload -> plane.scale(workload, scale.replicas()));
      case Action.Resize resize -> pods(resize.target(), origin).forEach(pod -> resize(pod, resize.request(), origin));
    }
  }

  private void warnOfNodesWithoutTheirSlices(List<Manifest> manifests, Origin origin) {
    List<String> returning = manifests.stream().map(Manifest::object).filter(Node.class::isInstance)
        .map(node -> node.getMetadata().getName()).filter(plane.nodes().collectedSlices()::containsValue).toList();
    for (String node : returning) {
      if (cluster.list(ResourceKind.RESOURCE_SLICES).stream().noneMatch(slice -> node.equals(slice.getSpec().getNodeName()))) {
        problems.warning("node without slices", new Problem(origin, "", "",
            "node " + node + " has no devices, since its ResourceSlices were deleted with it", "create them again too"));
      }
    }
  }

  private void delete(HasMetadata object, Action.Delete step) {
    if (object instanceof Node) {
      plane.nodes().delete(object.getMetadata().getName());
    } else if (object instanceof Job job) {
      plane.delete(job);
    } else if (step.target().kind().isWorkload()) {
      plane.scale(object, 0);
    } else if (step.graceful()) {
      cluster.delete(object);
    } else {
      cluster.remove(object);
    }
  }

  private void resize(Pod pod, ResizeRequest request, Origin origin) {
    try {
      if (resizes == null) {
        cluster.update(request.applyTo(pod));
      } else {
        resizes.resize(new Proposal(pod, request.applyTo(pod)), request.toString(), problems);
      }
    } catch (IllegalArgumentException e) {
      error(origin, String.valueOf(e.getMessage()), "name one of the pod's containers in the field container");
    }
  }

  private void patch(Action.Patch patch, Origin origin) {
    for (HasMetadata object : targets.find(patch.target(), origin)) {
      HasMetadata patched = patches.read(patch.with(), object, Fields.tree(object), origin);
      if (patched == null) {
        return;
      }
      RunTimes.check(patched, object, origin, problems);
      if (object instanceof Pod pod) {
        patchPod(Proposal.ofPatch(pod, (Pod) patched));
      } else {
        plane.update(patched);
      }
    }
  }

  /** A patch that changes requests or limits is a resize, and is stored or refused as a whole. */
  private void patchPod(Proposal proposal) {
    if (resizes != null && proposal.isResize()) {
      resizes.resize(proposal, proposal.changes(), problems);
    } else {
      cluster.update(proposal.proposed());
    }
  }

  private Stream<Pod> pods(Target target, Origin origin) {
    return targets.find(target, origin).stream().map(Pod.class::cast);
  }

  private void error(Origin origin, String what, String advice) {
    problems.error(new Problem(origin, "", "", what, advice));
  }
}
