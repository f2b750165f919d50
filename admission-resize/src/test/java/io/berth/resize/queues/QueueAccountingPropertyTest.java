package io.berth.resize.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.Fixtures;
import io.berth.testkit.PodFixture;
import io.berth.testkit.SeededCases;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the accounting with sums over a plain model that shares no code with it. */
@Tag("slow")
final class QueueAccountingPropertyTest {
  private static final int EVENTS = 100_000;
  private static final int QUEUES = 10;
  private static final int GROUPS = 12;
  private static final int PODS = 60;
  private static final EffectiveRequests RULE = EffectiveRequests.perContainer();

  @Test
  void accountingFromEventsEqualsAccountingFromScratch() {
    SeededCases.of(1).check(random -> {
      var model = new Model(random);
      for (int event = 1; event <= Sweep.share(EVENTS); event++) {
        model.step();
        if (event % 100 == 0) {
          model.check(event);
        }
      }
    });
  }

  private static final class ModelPod {
    final int[] spec = {100, 100};
    final int[] held = {0, 0};
    String group = "";
    boolean bound;
    boolean ended;
    boolean infeasible;

    long milliCpu() {
      return IntStream.range(0, 2).map(i -> infeasible ? held[i] : Math.max(spec[i], held[i])).sum();
    }

    Pod object(String name) {
      PodFixture fixture = Fixtures.pod(name).annotation(KaiPodGroup.ANNOTATION, group).annotation("gpu-fraction", "0.1")
          .on(bound ? "node" : "").phase(ended ? "Succeeded" : "Running").req("cpu", spec[0] + "m").req("cpu", spec[1] + "m");
      Pod pod = fixture.condition("PodResizePending", "True", infeasible ? "Infeasible" : "Deferred").obj();
      for (int i = 0; i < 2; i++) {
        var status = new ContainerStatus();
        status.setName(pod.getSpec().getContainers().get(i).getName());
        status.setAllocatedResources(Map.of("cpu", new Quantity(String.valueOf(held[i]), "m")));
        pod.getStatus().getContainerStatuses().add(status);
      }
      return pod;
    }
  }

  private record ModelGroup(String queue, String mode, String corePod) {}

  private static final class Model {
    final RandomGenerator random;
    final QueueAccounting accounting = new QueueAccounting();
    final Map<String, String> parents = new HashMap<>();
    final Map<String, ModelGroup> groups = new HashMap<>();
    final Map<String, ModelPod> pods = new HashMap<>();
    int defaultPriority = 50;

    Model(RandomGenerator random) {
      this.random = random;
    }

    void step() {
      int draw = random.nextInt(100);
      if (draw < 20) {
        editQueue("q" + random.nextInt(QUEUES));
      } else if (draw < 35) {
        editGroup("g" + random.nextInt(GROUPS));
      } else if (draw < 36) {
        defaultPriority = random.nextInt(99, 101);
        accounting.putPriorityClass(new PriorityClassBuilder().withNewMetadata().withName("standard").endMetadata()
            .withGlobalDefault(true).withValue(defaultPriority).build());
      } else {
        editPod("p" + random.nextInt(PODS));
      }
    }

    void editQueue(String name) {
      if (random.nextInt(8) == 0) {
        parents.remove(name);
        accounting.removeQueue(name);
      } else {
        parents.put(name, random.nextInt(5) == 0 ? "" : "q" + random.nextInt(QUEUES));
        accounting.putQueue(KaiQueue.of(name, parents.get(name)));
      }
    }

    void editGroup(String name) {
      if (random.nextInt(8) == 0) {
        groups.remove(name);
        accounting.removePodGroup("default", name);
      } else {
        String mode = List.of("", "preemptible", "non-preemptible", "semi-preemptible").get(random.nextInt(4));
        var group = new ModelGroup("q" + random.nextInt(QUEUES), mode, "p" + random.nextInt(PODS));
        groups.put(name, group);
        accounting.putPodGroup(KaiPodGroup.of("default", name, group.queue()).withPreemptibility(mode).withCorePods(group.corePod()));
      }
    }

    void editPod(String name) {
      ModelPod pod = pods.computeIfAbsent(name, _ -> new ModelPod());
      switch (pod.group.isEmpty() ? 0 : random.nextInt(10)) {
        case 0 -> pod.group = "g" + random.nextInt(GROUPS);
        case 1, 2 -> pod.bound = true;
        case 3 -> pod.bound = false;
        case 4, 5 -> pod.spec[random.nextInt(2)] = random.nextInt(4000);
        case 6 -> System.arraycopy(pod.spec, 0, pod.held, 0, 2);
        case 7 -> pod.infeasible = !pod.infeasible;
        case 8 -> pod.ended = random.nextInt(3) == 0;
        default -> {
          pods.remove(name);
          accounting.removePod("default/" + name);
          return;
        }
      }
      accounting.put(pod.object(name), RULE);
    }

    /** Returns the queue and its ancestors, long enough to go round any cycle. */
    List<String> walk(String queue) {
      return Stream.iterate(queue, Objects::nonNull, parents::get).limit(QUEUES + 1).toList();
    }

    boolean preemptible(String pod, ModelGroup group) {
      return switch (group.mode()) {
        case "" -> defaultPriority < 100;
        case "semi-preemptible" -> !group.corePod().equals(pod);
        default -> group.mode().equals("preemptible");
      };
    }

    boolean rollsUpTo(String queue, String ancestor) {
      List<String> walk = walk(queue);
      int at = walk.indexOf(ancestor);
      return at >= 0 && walk.subList(0, at).stream().noneMatch(below -> walk(below).lastIndexOf(below) > 0);
    }

    QueueAmounts sum(Stream<String> names) {
      List<ModelPod> counted = names.map(pods::get).toList();
      return QueueAmounts.of(counted.stream().mapToLong(ModelPod::milliCpu).sum(), 0).plusGpus(BigDecimal.valueOf(counted.size(), 1));
    }

    void check(int event) {
      for (int i = 0; i < QUEUES; i++) {
        String queue = "q" + i;
        Set<String> inside = new HashSet<>(groups.keySet());
        inside.removeIf(group -> !rollsUpTo(groups.get(group).queue(), queue));
        List<String> all = pods.keySet().stream().filter(name -> !pods.get(name).ended && inside.contains(pods.get(name).group)).toList();
        List<String> bound = all.stream().filter(name -> pods.get(name).bound).toList();
        Stream<String> kept = bound.stream().filter(name -> !preemptible(name, groups.get(pods.get(name).group)));

        assertThat(accounting.tree().usage(queue)).as("%s after event %d", queue, event)
            .isEqualTo(new QueueUsage(sum(bound.stream()), sum(kept), sum(all.stream())));
        assertThat(accounting.tree().defect(queue) == null).as("%s has a root after event %d", queue, event)
            .isEqualTo(walk(queue).contains(""));
      }
    }
  }
}
