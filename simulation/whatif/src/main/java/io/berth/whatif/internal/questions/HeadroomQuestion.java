package io.berth.whatif.internal.questions;

import io.berth.framework.Profile;
import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.ModelJson;
import io.berth.objects.internal.Plurals;
import io.berth.objects.internal.VolumeKinds;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RefusedException;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.PodTemplates;
import io.berth.whatif.internal.input.WorkloadNames;
import io.berth.whatif.internal.questions.CustomReplicas.Count;
import io.berth.whatif.internal.report.Rendering;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.rules.CustomWorkloads;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Shortfall;
import io.berth.whatif.internal.workload.TemplateDrift;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.Headroom;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * How many more replicas of a pod or workload fit. As cluster-capacity does, it adds copies until one is pending or refused. No pod is
 * evicted.
 */
public record HeadroomQuestion(Subject name) implements CapacityQuestion<Headroom> {

  private static final int MAX_REPLICAS = 150_000;
  private static final int MAX_BATCH = 512;

  @Override
  public Headroom answer(Inquiry given) {
    Inquiry inquiry = given.sparingBrokenGangs();
    Simulation simulation = inquiry.withoutEvictions().start(Set.of());
    InMemoryCluster cluster = simulation.world().cluster();
    CustomWorkloads.Expansion expansion = CustomReplicas.expand(
        inquiry, inquiry.read(name, inquiry.input().rules().kindsAnd(simulation.world().kinds())), simulation, inquiry.problems());
    List<Manifest> file = expansion.changes();
    List<HasMetadata> candidates =
        !name.isFile() ? WorkloadNames.find(name.name(), cluster)
            : file.stream().map(Manifest::object).filter(HeadroomQuestion::hasPods).toList();
    List<HasMetadata> namesakes = candidates.isEmpty() && !name.isFile()
        ? WorkloadNames.find(name.name().substring(name.name().lastIndexOf('/') + 1), cluster)
        : List.of();
    if (!namesakes.isEmpty()) {
      String names = TableReport.names(namesakes.stream().map(WorkloadNames::of).toList());
      throw inquiry.invalid("--headroom " + name, "there is no such pod or workload", "the input has " + names);
    }
    HasMetadata custom = CustomReplicas.sourceOf(candidates, name.isFile() ? expansion.workloads() : inquiry.input().customWorkloads());
    if (custom != null && candidates.size() > 1) {
      candidates.forEach(group -> refuseFixedPlacement(group, inquiry));
      candidates.forEach(group -> refuseOtherScheduler(podOf(group, Workloads.template(group)), simulation.world(), inquiry));
      simulation.apply(file.stream().filter(manifest -> !hasPods(manifest.object())).toList());
      var safe = new SafeReplicas(inquiry, simulation, (other, replicas) -> {
        other.apply(file.stream().filter(manifest -> !hasPods(manifest.object())).toList());
        CustomReplicas.add(custom, expansion.workloads(), inquiry, other, replicas);
      });
      Count count = CustomReplicas.count(custom, expansion.workloads(), inquiry, simulation, MAX_REPLICAS);
      simulation.warnOfGaps(false, inquiry.problems());
      return describe(inquiry, Workloads.subject(custom), count, safe.among(count.nodes().size()), false);
    }
    HasMetadata subject = inquiry.single(candidates, "--headroom " + name, "pod or workload");
    if (custom != null && !name.isFile() && WorkloadNames.find(WorkloadNames.of(custom), cluster).size() > 1) {
      String advice = "for whole replicas, ask for " + WorkloadNames.of(custom);
      inquiry.problems().guess("one group", new Problem(null, Workloads.subject(custom), "", "its other pods are not counted", advice));
    }
    return countPods(subject, file, inquiry, simulation);
  }

  private Headroom countPods(HasMetadata subject, List<Manifest> file, Inquiry inquiry, Simulation simulation) {
    InMemoryCluster cluster = simulation.world().cluster();
    refuseFixedPlacement(subject, inquiry);
    boolean hasCurrentPods = file.isEmpty() && simulation.controlPlane().shortfalls().stream()
        .noneMatch(shortfall -> shortfall.isRefusal() && shortfall.workload().equals(Workloads.subject(subject)));
    simulation.apply(file.stream().filter(manifest -> !hasPods(manifest.object())).toList());
    List<Pod> pods = hasCurrentPods ? WorkloadNames.pods(WorkloadNames.of(subject), cluster) : List.of();
    Pod model = model(subject, pods, simulation.controlPlane(), inquiry.problems());
    if (subject instanceof StatefulSet set && VolumeKinds.ALL.stream().anyMatch(kind -> !cluster.list(kind).isEmpty())) {
      giveOwnClaims(model, set);
    }
    refuseOtherScheduler(model, simulation.world(), inquiry);
    var safe = new SafeReplicas(inquiry, simulation, (other, replicas) -> {
      other.apply(file.stream().filter(manifest -> !hasPods(manifest.object())).toList());
      createAtOnce(other, withOwner(model, subject, file.isEmpty(), other.world().cluster()), replicas);
    });
    List<Pod> copies = new ArrayList<>();
    Optional<String> refusal = fill(simulation, withOwner(model, subject, file.isEmpty(), cluster), copies);
    List<Pod> results = copies.stream().flatMap(copy -> Stream.ofNullable(cluster.get(copy))).toList();
    List<Pod> pending = results.stream().filter(pod -> !PodStates.isBound(pod)).toList();
    Optional<String> limit = pending.stream().findFirst().map(pod -> inquiry.reasons(simulation, List.of(pod)).get(0).message());
    simulation.warnOfGaps(false, inquiry.problems());
    Map<String, String> blocked =
        simulation.controlPlane().blocked().stream().collect(Collectors.toMap(Shortfall::workload, Shortfall::reason));
    results.stream().flatMap(pod -> Stream.ofNullable(blocked.get(Workloads.subject(pod)))).findFirst()
        .ifPresent(reason -> inquiry.problems()
            .guess("blocked copies", new Problem(null, "A replica on another node", "", reason, "only those beside the disk are counted")));
    List<String> nodes = results.stream().filter(pod -> PodStates.isBound(pod) && !blocked.containsKey(Workloads.subject(pod)))
        .map(PodStates::node).toList();
    if (inquiry.underWay().workloads().refused().contains(Workloads.subject(subject))) {
      inquiry.problems().guess("refused copies", new Problem(null, Workloads.subject(subject), "",
          "the cluster refuses its new pods, whatever room there is", "see its condition ReplicaFailure"));
    }
    boolean oneGang = areOneGang(simulation, results);
    var count = new Count(nodes, limit.or(() -> refusal).orElse("counting stops at " + MAX_REPLICAS));
    return describe(inquiry, Workloads.subject(subject), count, safe.among(nodes.size()), oneGang);
  }

  private void refuseFixedPlacement(HasMetadata subject, Inquiry inquiry) {
    if (subject instanceof DaemonSet) {
      throw inquiry.invalid("--headroom " + name, "a DaemonSet has one pod on each node", "--apply shows whether those fit");
    }
    String node = Workloads.isWorkload(subject) ? Workloads.template(subject).getSpec().getNodeName() : null;
    if (node != null && !node.isEmpty()) {
      throw inquiry.invalid("--headroom " + name, "its template sets nodeName, so its pods bypass the scheduler",
          "select node " + node + " with a nodeSelector instead");
    }
  }

  private void refuseOtherScheduler(Pod model, World world, Inquiry inquiry) {
    String named = model.getSpec().getSchedulerName();
    String scheduler = named == null || named.isEmpty() ? Profile.DEFAULT_SCHEDULER_NAME : named;
    if (!world.schedulerNames().contains(scheduler)) {
      throw inquiry.invalid("--headroom " + name, "it asks for the scheduler \"" + scheduler + "\", which is not simulated",
          "see --scheduler-name, or give a --config file with a profile of that name");
    }
  }

  private static boolean hasPods(HasMetadata object) {
    return object instanceof Pod || Workloads.isWorkload(object);
  }

  /**
   * The newest pod of the present revision has what the controller and webhooks add, such as sidecars and tolerations. Where it contradicts
   * the template, the template counts, except for sizes that an autoscaler has raised.
   */
  private static Pod model(HasMetadata subject, List<Pod> pods, ControlPlane plane, Problems problems) {
    if (subject instanceof Pod pod) {
      return podOf(subject, PodTemplates.of(pod));
    }
    PodTemplateSpec template = Workloads.template(subject);
    TemplateDrift.warn(Workloads.subject(subject), template.getSpec(), pods, problems);
    PodTemplateSpec next = pods.stream()
        .filter(pod -> isOfPresentRevision(pod, subject, plane.cluster()))
        .max(Comparator.comparing(pod -> pod.getMetadata().getCreationTimestamp()))
        .map(PodTemplates::of)
        .map(copy -> new PodTemplateSpec(copy.getMetadata(), TemplateDrift.corrected(template.getSpec(), copy.getSpec())))
        .orElse(template);
    return plane.afterWebhooks(podOf(subject, next), subject);
  }

  private static boolean isOfPresentRevision(Pod pod, HasMetadata workload, InMemoryCluster cluster) {
    if (workload instanceof StatefulSet set && set.getStatus() != null) {
      String revision = pod.getMetadata().getLabels().get("controller-revision-hash");
      return revision == null || revision.equals(set.getStatus().getUpdateRevision());
    }
    HasMetadata owner = Workloads.owner(pod, cluster);
    return owner == null || Workloads.template(owner).getSpec().equals(Workloads.template(workload).getSpec());
  }

  private static Pod podOf(HasMetadata subject, PodTemplateSpec template) {
    return new PodBuilder()
        .withNewMetadataLike(template.getMetadata()).withNamespace(subject.getMetadata().getNamespace())
        .withName(null).withGenerateName(subject.getMetadata().getName() + "-").endMetadata()
        .withNewSpecLike(template.getSpec()).withNodeName(null).endSpec()
        .build();
  }

  /**
   * Queues and gangs depend on the labels and annotations of a pod's owner. A workload from a file is created for that, without pods. The
   * reference is not that of a controller, which would delete the copies.
   */
  private static Pod withOwner(Pod model, HasMetadata subject, boolean exists, InMemoryCluster cluster) {
    if (subject instanceof Pod) {
      return model;
    }
    try {
      HasMetadata owner =
          exists ? Objects.requireNonNullElse(cluster.get(subject), subject) : cluster.create(withoutPods(subject, cluster));
      return model.edit().editMetadata().addNewOwnerReference().withApiVersion(owner.getApiVersion()).withKind(owner.getKind())
          .withName(owner.getMetadata().getName()).withUid(owner.getMetadata().getUid()).endOwnerReference().endMetadata().build();
    } catch (RefusedException e) {
      return model; // the copies show whether pods are refused as well
    }
  }

  private static HasMetadata withoutPods(HasMetadata workload, InMemoryCluster cluster) {
    ObjectNode tree = ModelJson.shared().valueToTree(workload);
    tree.remove("status");
    tree.withObjectProperty("spec").put(workload instanceof Job ? "parallelism" : "replicas", 0);
    ObjectNode metadata = tree.withObjectProperty("metadata").remove(List.of("uid", "resourceVersion", "ownerReferences"));
    metadata.put("name", workload.getMetadata().getName() + (cluster.get(workload) == null ? "" : "-new"));
    return ModelJson.shared().treeToValue(tree, workload.getClass());
  }

  /** Each replica of a StatefulSet has its own claims. As ephemeral volumes, the set's templates give each copy its own too. */
  private static void giveOwnClaims(Pod model, StatefulSet set) {
    for (PersistentVolumeClaim template : set.getSpec().getVolumeClaimTemplates()) {
      String name = template.getMetadata().getName();
      model.getSpec().getVolumes().removeIf(volume -> name.equals(volume.getName()));
      model.getSpec().getVolumes().add(new VolumeBuilder().withName(name)
          .withNewEphemeral().withNewVolumeClaimTemplate().withSpec(template.getSpec()).endVolumeClaimTemplate().endEphemeral().build());
    }
  }

  /** Creates copies in growing batches until one stays pending. Returns the API server's message if it refused a copy. */
  private static Optional<String> fill(Simulation simulation, Pod model, List<Pod> copies) {
    InMemoryCluster cluster = simulation.world().cluster();
    for (int batch = 1; copies.size() < MAX_REPLICAS; batch = Math.min(2 * batch, MAX_BATCH)) {
      int first = copies.size();
      try {
        while (copies.size() < Math.min(first + batch, MAX_REPLICAS)) {
          copies.add(cluster.create(model));
        }
      } catch (RefusedException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      } finally {
        simulation.settle();
      }
      if (copies.subList(first, copies.size()).stream().map(cluster::get)
          .anyMatch(pod -> pod == null || (!PodStates.isBound(pod) && !lacksQuorum(simulation, pod)))) {
        break;
      }
    }
    return Optional.empty();
  }

  /** Creates all the copies, also if some have to wait for a node that starts or a pod that ends. */
  private static void createAtOnce(Simulation simulation, Pod model, int copies) {
    try {
      for (int i = 0; i < copies; i++) {
        simulation.world().cluster().create(model);
      }
    } catch (RefusedException ignored) {
      // A quota still charges terminating pods. A controller would create the other copies later, when they are known to fit.
    }
    simulation.settle();
  }

  /** The copies of a gang's member wait until there are enough of them. */
  private static boolean lacksQuorum(Simulation simulation, Pod copy) {
    return simulation.world().gangs().of(copy).filter(gang -> !gang.hasMinimum() && gang.missingCore().isEmpty())
        .filter(gang -> gang.pending().size() < gang.root().tree().mapToLong(PodGroupInfo::minPods).sum()).isPresent();
  }

  /** A group with a minimum of one pod is not a gang. */
  private static boolean areOneGang(Simulation simulation, List<Pod> copies) {
    List<PodGroupInfo> roots =
        simulation.world().gangs().of(copies.stream()).keySet().stream().map(PodGroupState::root).distinct().toList();
    return roots.size() == 1 && roots.getFirst().tree().mapToLong(PodGroupInfo::minPods).sum() > 1;
  }

  private static Headroom describe(Inquiry inquiry, String subject, Count settled, SafeReplicas.Limit safe, boolean oneGang) {
    int later = settled.nodes().size();
    List<String> nodes = settled.nodes().subList(0, safe.replicas());
    boolean lowered = nodes.size() < later;
    String limit = lowered ? "more replicas, if created before the changes under way have ended, may " + safe.risk() : settled.limit();
    Map<String, Integer> perNode = nodes.stream().collect(Collectors.toMap(node -> node, node -> 1, Integer::sum, TreeMap::new));
    List<String> shares = perNode.entrySet().stream().map(share -> share.getKey() + " (" + share.getValue() + ")").toList();
    String headline = "There is room for " + Plurals.count(nodes.size(), "more replica") + " of " + subject;
    String details = (oneGang ? "Each replica is one pod, and all are members of one gang. Further gangs are not counted.\n" : "")
        + (shares.isEmpty() ? "" : "Nodes: " + TableReport.names(shares) + "\n") + "Limit: " + ControlCharacters.escapeLine(limit);
    Map<String, Object> fields = ReportTree.map("workload", subject, "replicas", nodes.size(), "nodes", perNode, "limit", limit);
    if (lowered) {
      headline += " now, and for about " + later + " once the changes under way have ended";
      details += "\nLimit after the changes: " + ControlCharacters.escapeLine(settled.limit());
      fields.put("replicasAfterChanges", later);
    }
    Rendering rendering = inquiry.render(headline + ".", details, fields);
    return new Result(subject, nodes.size(), later, Collections.unmodifiableMap(perNode), limit, rendering);
  }

  private record Result(
      String workload, int replicas, int replicasAfterChanges, Map<String, Integer> replicasByNode, String limitReason, Rendering rendering)
      implements
        Headroom,
        Rendering.Rendered {
    @Override
    public boolean isNo() {
      return replicas == 0;
    }

    @Override
    public String toString() {
      return rendering.toString();
    }
  }
}
