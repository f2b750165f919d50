package io.berth.conformance.histories;

import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.RequestRule;
import io.berth.resize.admission.ResizeAdmission;
import io.berth.resize.admission.ResizeDecision;
import io.berth.resize.admission.ResizePolicy;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.JobRules;
import io.berth.resize.queues.QueueAccounting;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldObserver;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks the bounds of queues against what the cluster really has, not against what the scheduler knows: after each binding, and for each
 * resize that goes through the admission decision. A binding is exempt if a fault, a resize or another change overlapped its decision.
 */
final class LimitChecks implements WorldObserver {
  private final World world;
  private final QueueReader reader;
  private final EvictionChecks evictions;
  /** The placed pods whose binding no race can excuse. */
  private final Set<String> raceFree = new HashSet<>();

  LimitChecks(World world, QueueReader reader, EvictionChecks evictions) {
    this.world = world;
    this.reader = reader;
    this.evictions = evictions;
  }

  void before(Action action) {
    if (EvictionChecks.isChange(action)) {
      raceFree.clear();
    }
  }

  @Override
  public void placed(World here, PodInfo pod, String node, KnownCluster known) {
    if (!PodStates.isServedBy(here, pod.pod(), QueueCapacity.NAME)) {
      raceFree.clear();
    } else if (!evictions.mayBeStale() && known.chosen().stream().allMatch(other -> raceFree.contains(other.uid()))) {
      raceFree.add(pod.uid());
    }
  }

  @Override
  public void bound(World here, ObjectRef<Pod> ref, String node, WriteOutcome<Pod> outcome, KnownCluster known) {
    Pod pod = here.cluster().get(ResourceKind.PODS, ref.namespace(), ref.name());
    if (raceFree.remove(ref.uid()) && outcome.isDone() && pod != null && reader.usesQueues(pod) && !evictions.mayBeStale()) {
      evictions.count("bindings compared with the queues' real usage");
      String excess = new NaiveQueues(Seen.in(here), List.of(), reader).objection(pod);
      if (excess != null) {
        here.violated("limit", "the binding of pod " + ref.key() + " passes the " + excess);
      }
    }
  }

  /** Returns the product's decision on a resize of CPU, made from the whole cluster as {@code berth resize check} makes it. */
  boolean admits(Pod old, Pod resized) {
    EffectiveRequests requests =
        RequestRule.PER_CONTAINER.requests(FeatureGates.defaults().with(FeatureGates.DRA_NODE_ALLOCATABLE_RESOURCES, true));
    var accounting = new QueueAccounting();
    accounting.setRules(JobRules.defaults().withResizesCountNominatedPods(false).onlyFor(world.profiles().stream()
        .filter(profile -> profile.toBuilder().isEnabled(QueueCapacity.NAME)).map(Profile::schedulerName).toList()));
    Stream
        .of(QueueReader.OWNER_KINDS,
            List.<ResourceKind<?>>of(QueueAccounting.PRIORITY_CLASSES, KaiQueue.KIND, KaiPodGroup.KIND, ResourceKind.PODS))
        .flatMap(List::stream)
        .forEach(kind -> world.cluster().list(kind).forEach(object -> accounting.put(object, requests)));
    ResizeDecision decision = new ResizeAdmission(accounting, requests, ResizePolicy.defaults()).review(old, resized);
    evictions.count(decision.allowed() ? "resizes admitted" : "resizes refused");

    var queues = new NaiveQueues(Seen.in(world), List.of(), reader, () -> accounting);
    Pod feasible = resized.edit().editStatus().withConditions(List.of()).endStatus().build();
    queues.remove(Set.of(old.getMetadata().getUid()));
    String excess = reader.takes(feasible, "cpu") > reader.takes(old, "cpu") ? queues.excess(feasible, "cpu") : null;
    // The webhook reads no nodes, so it charges the pods of a lost node until they are gone.
    boolean chargesMore = !decision.allowed() && world.cluster().list(ResourceKind.PODS).stream().anyMatch(reader::mayBeWrittenOff);
    if (!chargesMore && !queues.path(old).isEmpty() && decision.allowed() != (excess == null)) {
      world.violated("limit", "the resize of pod " + old.getMetadata().getName() + " is answered with " + decision + ", but passes "
          + (excess == null ? "no bound" : "the " + excess));
    }
    return decision.allowed();
  }
}
