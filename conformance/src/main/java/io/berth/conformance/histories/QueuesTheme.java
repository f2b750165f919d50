package io.berth.conformance.histories;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Histories with a tight queue tree. Queues and PodGroups are edited, moved and deleted, which also makes orphans and cycles. */
record QueuesTheme() implements Theme {
  static final String NAME = "queues";

  private static final List<String> QUEUES = List.of("top", "mid", "a", "b", "c");
  private static final Map<String, String> USUAL_PARENTS = Map.of("top", "", "mid", "top", "a", "mid", "b", "mid", "c", "top");
  private static final List<String> LEAVES = List.of("a", "b", "c");
  private static final List<String> GROUPS = List.of("g0", "g1", "g2", "g3");
  private static final List<String> MODES = List.of("", "preemptible", "non-preemptible", "semi-preemptible");

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return new Draft(random);
  }

  @Override
  public ThemeRun run() {
    return new QueuesRun();
  }

  private record Draft(RandomGenerator random) implements ThemeDraft {
    @Override
    public List<Action> opening(Names there) {
      List<Action> actions = new ArrayList<>();
      QUEUES.forEach(name -> actions.add(queue(name, USUAL_PARENTS.getOrDefault(name, ""))));
      GROUPS.forEach(name -> actions.add(group("default", name, there)));
      actions.add(group(HistoryGenerator.OTHER_NAMESPACE, pick(GROUPS), there));
      return actions;
    }

    @Override
    public PodSpec pod(PodSpec pod) {
      return chance(85) ? pod.plus(new InGroup(pick(GROUPS))) : pod;
    }

    @Override
    public int share() {
      return 15;
    }

    @Override
    public Action next(Names there) {
      int draw = random.nextInt(100);
      String queue = pick(QUEUES);
      if (draw < 45) {
        return queue(queue, chance(85) ? USUAL_PARENTS.getOrDefault(queue, "") : pick(QUEUES));
      }
      if (draw < 65 && !there.pods().isEmpty()) {
        return new Action.ResizePod(pick(there.pods()), random.nextInt(1, 13) * 250, random.nextInt(1, 9) * 256);
      }
      if (draw < 93) {
        return group(chance(75) ? "default" : HistoryGenerator.OTHER_NAMESPACE, pick(GROUPS), there);
      }
      return draw < 96 ? new RemoveQueue(queue) : new RemoveGroup(pick(GROUPS));
    }

    @Override
    public List<ResourceKind<?>> kinds() {
      return List.of(KaiQueue.KIND, KaiPodGroup.KIND);
    }

    private SetQueue queue(String name, String parent) {
      int scale = LEAVES.contains(name) ? 1 : 2;
      return new SetQueue(name, parent, bound(55, 500 * scale), bound(45, 250 * scale), bound(20, 600 * scale));
    }

    private int bound(int percent, int step) {
      return chance(percent) ? random.nextInt(12) * step : -1;
    }

    private SetGroup group(String namespace, String name, Names there) {
      List<String> core = there.pods().stream().filter(pod -> chance(40)).toList();
      return new SetGroup(namespace, name, pick(chance(90) ? LEAVES : QUEUES), pick(MODES), core);
    }

    private boolean chance(int percent) {
      return random.nextInt(100) < percent;
    }

    private String pick(List<String> values) {
      return values.get(random.nextInt(values.size()));
    }
  }

  record InGroup(String group) implements PodTrait {
    @Override
    public void applyTo(PodBuilder pod) {
      pod.editMetadata().addToAnnotations(KaiPodGroup.ANNOTATION, group).endMetadata();
    }
  }

  record SetQueue(String name, String parent, int cpuLimit, int cpuQuota, int memoryLimit) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      history.put(KaiQueue.of(name, parent).withLimit("cpu", cpuLimit).withQuota("cpu", cpuQuota).withLimit("memory", memoryLimit));
    }
  }

  record RemoveQueue(String name) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      history.find(KaiQueue.KIND, "", name).ifPresent(history.cluster()::remove);
    }
  }

  record SetGroup(String namespace, String name, String queue, String mode, List<String> core) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      history.put(KaiPodGroup.of(namespace, name, queue).withPreemptibility(mode).withCorePods(core.toArray(String[]::new)));
    }
  }

  record RemoveGroup(String name) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      history.find(KaiPodGroup.KIND, "default", name).ifPresent(history.cluster()::remove);
    }
  }
}
