package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scheduler.Scheduler;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no borrower that joins the core of a semi-preemptible gang takes a queue's non-preemptible usage beyond its quota. It
 * compares two successive views of one scheduler, with the same queues and PodGroups, whose minimums may differ. A binding or resize
 * between them exempts its queues.
 */
final class CoreChecks {
  private final World world;
  private final QueueReader reader;
  private final Map<String, Long> counts;
  private @Nullable View last;

  /** A bound pod. */
  private record Member(List<Long> size, boolean isProtected) {}

  /** The specs are by the UIDs of their objects, as are the members. The usage is by queue and resource. */
  private record View(Scheduler scheduler, Map<String, Object> specs, Map<String, Member> members, Map<Use, Long> usage) {}

  private record Use(String queue, String resource) {}

  /** The fields of a PodGroup that can protect its pods without a check of the quota. */
  private record GroupTerms(@Nullable String queue, @Nullable String preemptibility, KaiPodGroup.@Nullable Status status) {
    static GroupTerms of(KaiPodGroup group) {
      return new GroupTerms(group.getSpec().queue(), group.getSpec().preemptibility(), group.getStatus());
    }
  }

  CoreChecks(World world, QueueReader reader, Map<String, Long> counts) {
    this.world = world;
    this.reader = reader;
    this.counts = counts;
  }

  /** Compares the scheduler's view with that of the last call. */
  void check() {
    View before = last;
    last = null;
    KnownCluster known = WorldAccess.get().known(world);
    Scheduler scheduler = world.scheduler();
    if (known == null || scheduler == null || !scheduler.isSynced()
        || known.all(KaiPodGroup.KIND).stream().noneMatch(CoreChecks::isSemiPreemptible)) {
      return;
    }
    var queues = new NaiveQueues(Seen.by(known), List.of(), reader);
    List<Pod> bound = known.all(ResourceKind.PODS).stream().filter(PodStates::hasNode).toList();
    View now = viewOf(scheduler, known, queues, bound);
    last = now;
    if (before != null && before.scheduler.equals(scheduler) && before.specs.equals(now.specs)) {
      compare(before, now, queues, bound);
    }
  }

  private static View viewOf(Scheduler scheduler, KnownCluster known, NaiveQueues queues, List<Pod> bound) {
    var view = new View(scheduler, new HashMap<>(), new HashMap<>(), new HashMap<>());
    known.all(KaiQueue.KIND).forEach(queue -> view.specs.put(uid(queue), queue.getSpec()));
    known.all(KaiPodGroup.KIND).forEach(group -> view.specs.put(uid(group), GroupTerms.of(group)));
    for (Pod pod : bound) {
      var member = new Member(queues.sizeOf(pod), queues.isProtected(pod));
      view.members.put(uid(pod), member);
      if (member.isProtected) {
        usesOf(pod, queues).forEach(use -> view.usage.merge(use, queues.takes(pod, use.resource), Long::sum));
      }
    }
    return view;
  }

  private void compare(View before, View now, NaiveQueues queues, List<Pod> bound) {
    Map<Boolean, List<Pod>> changed = bound.stream()
        .filter(pod -> queues.isProtected(pod) && !requireNonNull(now.members.get(uid(pod))).equals(before.members.get(uid(pod))))
        .collect(Collectors.partitioningBy(pod -> isSemiPreemptible(queues.group(pod))
            && new Member(queues.sizeOf(pod), false).equals(before.members.get(uid(pod)))));
    Set<Use> exempt = requireNonNull(changed.get(false)).stream().flatMap(pod -> usesOf(pod, queues)).collect(Collectors.toSet());
    for (Pod promoted : requireNonNull(changed.get(true))) {
      counts.merge("borrowers that joined a core", 1L, Long::sum);
      usesOf(promoted, queues)
          .filter(use -> !exempt.contains(use) && now.usage.getOrDefault(use, 0L) > before.usage.getOrDefault(use, 0L)
              && queues.exceedsQuota(now.usage.getOrDefault(use, 0L), use.queue, use.resource))
          .forEach(use -> world.violated("core", "pod " + promoted.getMetadata().getName() + " has joined its gang's core beyond the "
              + use.resource + " quota of queue " + use.queue));
    }
  }

  /** Leaves out GPUs, since their charge can change while the pods stay the same. */
  private static Stream<Use> usesOf(Pod pod, NaiveQueues queues) {
    return queues.path(pod).stream().flatMap(queue -> Stream.of(new Use(queue, "cpu"), new Use(queue, "memory")));
  }

  private static boolean isSemiPreemptible(@Nullable KaiPodGroup group) {
    return group != null && "semi-preemptible".equals(group.getSpec().preemptibility());
  }

  private static String uid(HasMetadata object) {
    return object.getMetadata().getUid();
  }
}
