package io.berth.conformance.histories;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** The actions by which a node is lost with its pods, and returns. */
final class LostNodes {
  static final String TAINT = "node.kubernetes.io/unreachable";
  /** Longer than any watch lags, and than the pause before the scheduler looks at lost pods. */
  static final Duration LONGEST_LAG = Duration.ofSeconds(30);

  private LostNodes() {}

  /** The kubelet falls silent, the node is tainted, and its pods are deleted at once. They remain terminating. */
  record LoseNode(String name) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      Node node = history.cluster().node(name);
      if (node == null || node.getSpec().getTaints().stream().anyMatch(taint -> taint.getKey().equals(TAINT))) {
        return;
      }
      history.theme(QueuesRun.class).nodeLost(name);
      String now = history.world().time().now().truncatedTo(ChronoUnit.SECONDS).toString();
      history.cluster().update(node.edit().editSpec().addToTaints(new Taint("NoSchedule", TAINT, now, null)).endSpec().build());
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
        history.cluster().update(node.edit().editSpec().removeMatchingFromTaints(taint -> taint.getKey().equals(TAINT)).endSpec().build());
      }
    }
  }
}
