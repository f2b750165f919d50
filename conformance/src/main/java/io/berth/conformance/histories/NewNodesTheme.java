package io.berth.conformance.histories;

import io.fabric8.kubernetes.api.model.Taint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Adds gangs that fit only on new nodes, and nodes for them that start one by one. With this theme, {@link BackfillRun} sets
 * {@code newNodeHold} and checks those holds. It brings the themes {@code backfill}, {@code groups} and {@code queues}.
 */
record NewNodesTheme() implements Theme {
  static final String NAME = "new-nodes";
  private static final String QUEUE = "large";
  private static final int MILLI_CPU_OF_MEMBER = 9000;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 13;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return new Draft(random);
  }

  @Override
  public ThemeRun run() {
    return new Run();
  }

  static final class Run implements ThemeRun {}

  private static final class Draft implements ThemeDraft {
    private final RandomGenerator random;
    private final Deque<Action> planned = new ArrayDeque<>();
    private int gangs;

    Draft(RandomGenerator random) {
      this.random = random;
    }

    @Override
    public List<Action> opening(Names there) {
      var unbounded = List.of(new QueuesTheme.Share("cpu", -1, -1, 1), new QueuesTheme.Share("memory", -1, -1, 1));
      return List.of(new QueuesTheme.SetQueue(QUEUE, "", unbounded, 100, null));
    }

    @Override
    public int share() {
      return 20;
    }

    @Override
    public Action next(Names there) {
      if (planned.isEmpty()) {
        planGang("large" + gangs++, random.nextInt(2, 4));
      }
      return planned.remove();
    }

    /** The gang arrives, and its nodes register. Then each node starts, or is given up. */
    private void planGang(String name, int size) {
      var gang = new GangSpec(name, GangSpec.Format.KUBERNETES, size, List.of(), "", "", true, QUEUE);
      var life = new PodSpec.Life(GangSpec.NAMESPACE, 10 * random.nextInt(6), false, PodSpec.OURS, 0, 0, "");
      List<PodTrait> traits = List.of(gang.member(0), new QueuesTheme.Labelled(QUEUE, false, false));
      List<PodSpec> members = new ArrayList<>();
      List<NodeSpec> nodes = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        members.add(new PodSpec(name + "-" + i, name, new PodSpec.Size(MILLI_CPU_OF_MEMBER, 256, 0, 0), PodSpec.Rules.NONE, life, traits));
        var room = new NodeSpec.Size(MILLI_CPU_OF_MEMBER + 250 * random.nextInt(3), 4096, 0, 10);
        nodes.add(new NodeSpec(name + "-n" + i, room, new NodeSpec.Place("", "", "", false), 0));
      }
      planned.add(new GroupsTheme.StartGang(gang, false, members));
      planned.add(new RegisterNodes(nodes));
      nodes.forEach(node -> planned.add(random.nextInt(100) < 85 ? new Action.SetNode(node) : new Action.RemoveNode(node.name())));
    }
  }

  /** Creates nodes with a startup taint. */
  record RegisterNodes(List<NodeSpec> nodes) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      var taint = new Taint("NoSchedule", "node.cloudprovider.kubernetes.io/uninitialized", null, "true");
      nodes.forEach(node -> history.put(node.build().edit().editSpec().withTaints(taint).endSpec().build()));
    }
  }
}
