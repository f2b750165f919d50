package io.berth.conformance.histories;

import io.berth.conformance.histories.dra.DraTheme;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Everyday events for the histories with queues: queues are deleted, nodes are lost, jobs have classes, and many pods may request the
 * extended resource. {@link QueuesRun} judges them. Without that theme this one adds nothing.
 */
record QuotasTheme() implements Theme {
  static final String NAME = "quotas";
  static final String UNREACHABLE = "node.kubernetes.io/unreachable";

  private static final Map<String, Integer> JOB_CLASSES = new TreeMap<>(Map.of("small", 5, "large", 25, "service", 120));
  private static final List<String> DELETED_QUEUES = List.of("a", "a", "a", "b", "c", "mid");

  /** The mark by which {@link QueuesRun} knows of this theme. */
  record Run() implements ThemeRun {}

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 9;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return new Draft(random);
  }

  @Override
  public ThemeRun run() {
    return new Run();
  }

  private static final class Draft implements ThemeDraft {
    private final RandomGenerator random;
    private boolean hasQueues;
    /** The share of the pods that request the extended resource, which a device class may serve. */
    private int extendedPercent;
    private @Nullable String lostNode;

    Draft(RandomGenerator random) {
      this.random = random;
    }

    @Override
    public void meet(List<Theme> others) {
      hasQueues = others.stream().anyMatch(QueuesTheme.class::isInstance);
      extendedPercent = others.stream().anyMatch(DraTheme.class::isInstance) && chance(35) ? 40 : 0;
    }

    @Override
    public List<Action> opening(Names there) {
      return hasQueues ? List.of(new AddJobClasses()) : List.of();
    }

    @Override
    public PodSpec pod(PodSpec pod) {
      if (!hasQueues) {
        return pod;
      }
      PodSpec.Size size = pod.size();
      PodSpec sized = chance(extendedPercent) ? pod.with(new PodSpec.Size(size.milliCpu(), size.memoryMi(), 1, size.port())) : pod;
      return chance(25) ? sized.plus(new OfClass(chance(15) ? "service" : chance(50) ? "small" : "large")) : sized;
    }

    @Override
    public int share() {
      return hasQueues ? 2 : 0;
    }

    @Override
    public Action next(Names there) {
      String lost = lostNode;
      if (lost != null && chance(70)) {
        lostNode = null;
        return new RecoverNode(lost);
      }
      if (lost == null && !there.nodes().isEmpty() && chance(45)) {
        lostNode = there.nodes().get(random.nextInt(there.nodes().size()));
        return new LoseNode(lostNode);
      }
      return new QueuesTheme.RemoveQueue(DELETED_QUEUES.get(random.nextInt(DELETED_QUEUES.size())));
    }

    private boolean chance(int percent) {
      return random.nextInt(100) < percent;
    }
  }

  /** The class of the pod's job, which differs from the pod's own priority. */
  record OfClass(String name) implements PodTrait {
    @Override
    public void applyTo(PodBuilder pod) {
      pod.editMetadata().addToLabels(QueueReader.JOB_CLASS, name).endMetadata();
    }
  }

  record AddJobClasses() implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      if (history.theme(QueuesRun.class).hasJobClasses()) {
        JOB_CLASSES.forEach((name, value) -> history
            .put(new PriorityClassBuilder().withNewMetadata().withName(name).endMetadata().withValue(value).build()));
      }
    }
  }

  /** The kubelet falls silent, the node is tainted, and its pods are deleted at once. They remain terminating. */
  record LoseNode(String name) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      Node node = history.cluster().node(name);
      if (node == null || node.getSpec().getTaints().stream().anyMatch(taint -> taint.getKey().equals(UNREACHABLE))) {
        return;
      }
      history.theme(QueuesRun.class).nodeLost(name);
      String now = history.world().time().now().truncatedTo(ChronoUnit.SECONDS).toString();
      history.cluster().update(node.edit().editSpec().addToTaints(new Taint("NoSchedule", UNREACHABLE, now, null)).endSpec().build());
      history.cluster().list(ResourceKind.PODS).stream().filter(pod -> name.equals(pod.getSpec().getNodeName()))
          .forEach(history.cluster()::delete);
    }
  }

  /** The kubelet is back, and ends the terminating pods. */
  record RecoverNode(String name) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      history.theme(QueuesRun.class).nodeReturned(name);
      Node node = history.cluster().node(name);
      if (node != null) {
        history.cluster()
            .update(node.edit().editSpec().removeMatchingFromTaints(taint -> taint.getKey().equals(UNREACHABLE)).endSpec().build());
      }
    }
  }
}
