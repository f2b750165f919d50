package io.berth.whatif.internal.questions;

import io.berth.manifests.Inventory;
import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.manifests.Problems;
import io.berth.objects.internal.ModelJson;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.input.WorkloadNames;
import io.berth.whatif.internal.rules.CustomWorkloads;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.berth.whatif.internal.script.Script;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Shortfall;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.PendingPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Counts further replicas of a custom workload that has several groups of pods. For an object with {@code spec.replicas}, such as a
 * LeaderWorkerSet, a replica is one of those: a leader with its workers. For any other it is a copy of the whole object. Replicas are added
 * one by one, so that no part of a later one takes room that an earlier one needs.
 */
final class CustomReplicas {
  private CustomReplicas() {}

  /** The node of the first pod of each replica that fits, and why the next does not. */
  record Count(List<String> nodes, String limit) {}

  /** Expands manifests that are not part of the input, but may refer to its templates. */
  static CustomWorkloads.Expansion expand(Inquiry inquiry, List<Manifest> manifests, Simulation simulation, Problems problems) {
    WorkloadRules rules = inquiry.input().rules();
    var templates = new Inventory(new Problems());
    inquiry.input().customWorkloads().stream().filter(rules::isOnlyReferredTo).map(CustomReplicas::manifest).forEach(templates::accept);
    return CustomWorkloads.expand(rules, templates, manifests, Script.EMPTY, simulation.world().kinds(), problems);
  }

  /** Returns the custom workload for which all of these Deployments stand, or {@code null}. */
  static @Nullable HasMetadata sourceOf(List<HasMetadata> groups, List<HasMetadata> workloads) {
    return workloads.stream()
        .filter(
            workload -> !groups.isEmpty() && groups.stream().allMatch(group -> WorkloadNames.standsFor(group, WorkloadNames.of(workload))))
        .findFirst().orElse(null);
  }

  /** Adds replicas until one does not fit. The workload may refer to those of {@code given} that are templates. */
  static Count count(HasMetadata workload, List<HasMetadata> given, Inquiry inquiry, Simulation simulation, int maxPods) {
    List<String> nodes = new ArrayList<>();
    for (long pods = 0; pods < maxPods;) {
      List<Manifest> expanded = replica(workload, nodes.size(), given, inquiry, simulation);
      List<HasMetadata> groups = expanded.stream().map(Manifest::object).filter(Workloads::isWorkload).toList();
      long wanted = groups.stream().mapToLong(Workloads::replicas).sum();
      if (wanted == 0) {
        throw inquiry.invalid(Workloads.subject(workload), "a copy of it would have no pods",
            "check its replicas, and that it is not suspended");
      }
      simulation.apply(expanded);
      simulation.settle();
      List<Pod> created = groups.stream().flatMap(group -> podsOf(group, simulation.controlPlane())).toList();
      if (created.size() < wanted || !created.stream().allMatch(PodStates::isBound)) {
        return new Count(nodes, whyNot(groups, created, inquiry, simulation));
      }
      nodes.add(PodStates.node(created.get(0)));
      pods += wanted;
    }
    return new Count(nodes, "counting stops at " + maxPods + " pods");
  }

  /** Adds this many replicas, whether they fit or not. */
  static void add(HasMetadata workload, List<HasMetadata> given, Inquiry inquiry, Simulation simulation, int replicas) {
    for (int number = 0; number < replicas; number++) {
      simulation.apply(replica(workload, number, given, inquiry, simulation));
      simulation.settle();
    }
  }

  private static List<Manifest> replica(HasMetadata workload, int number, List<HasMetadata> given, Inquiry inquiry, Simulation simulation) {
    Stream<HasMetadata> templates = given.stream().filter(inquiry.input().rules()::isOnlyReferredTo);
    List<Manifest> copy = Stream.concat(templates, Stream.of(oneReplica(workload, number))).map(CustomReplicas::manifest).toList();
    return expand(inquiry, copy, simulation, new Problems()).changes(); // the original's findings have been reported
  }

  private static HasMetadata oneReplica(HasMetadata workload, int number) {
    ObjectNode tree = ModelJson.shared().valueToTree(workload);
    tree.remove("status");
    tree.withObjectProperty("metadata").remove(List.of("uid", "resourceVersion", "ownerReferences"))
        .put("name", workload.getMetadata().getName() + "-new-" + number);
    if (tree.path("spec").has("replicas")) {
      tree.withObjectProperty("spec").put("replicas", 1);
    }
    return ModelJson.shared().treeToValue(tree, workload.getClass());
  }

  private static Stream<Pod> podsOf(HasMetadata group, ControlPlane plane) {
    return plane.pods(group.getMetadata().getNamespace(), group.getMetadata().getName() + "-").stream()
        .filter(pod -> plane.owners(pod).anyMatch(Workloads.subject(group)::equals));
  }

  private static String whyNot(List<HasMetadata> groups, List<Pod> created, Inquiry inquiry, Simulation simulation) {
    List<String> subjects = groups.stream().map(Workloads::subject).toList();
    Stream<String> refusals = simulation.controlPlane().shortfalls().stream()
        .filter(shortfall -> shortfall.isRefusal() && subjects.contains(shortfall.workload())).map(Shortfall::reason);
    List<Pod> pending = created.stream().filter(pod -> !PodStates.isBound(pod)).limit(1).toList();
    return Stream.concat(refusals, inquiry.reasons(simulation, pending).stream().map(PendingPod::message))
        .findFirst().orElse("its pods were not created");
  }

  private static Manifest manifest(HasMetadata object) {
    return new Manifest(object, Origin.of(""));
  }
}
