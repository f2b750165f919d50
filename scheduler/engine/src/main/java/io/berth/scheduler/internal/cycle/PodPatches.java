package io.berth.scheduler.internal.cycle;

import static java.util.Objects.requireNonNull;

import io.berth.framework.cluster.ClusterWrites;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.runtime.SchedulingThread;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Patches of pods' statuses, one after the other for each pod, so that a later one is not overtaken. Remembers the nomination that was
 * written until its echo has come, so that it can be taken back before. Owned by the scheduler's own thread.
 *
 * <p>A patch without a nomination is a <em>report</em>. Only a few reports are under way at once, so that bindings and evictions do not
 * queue behind them in the client. The others wait here, where a pod's later patch replaces its report, and its binding drops it.
 *
 * <p>A {@link LateNomination} waits like a report. In a burst, PreBind is slow only because its writes queue in the client, and a further
 * write for each pod would make it slower still.
 */
final class PodPatches {
  private static final Logger LOG = LoggerFactory.getLogger(PodPatches.class);
  static final int MAX_OPEN_REPORTS = 8;

  private final ClusterWrites cluster;
  private final SchedulingThread thread;
  private final Map<String, Written> last = new HashMap<>();
  private final Function<String, @Nullable PodInfo> podByKey;
  /** The longest waiting first. */
  private final Map<Subject, Report> unsent = new LinkedHashMap<>();
  private int openReports;
  private boolean sendingReports;

  /** The field that a report writes: a pod's nomination or its condition. */
  private record Subject(String uid, boolean isNomination) {}

  private record Report(PodInfo pod, PodStatusPatch patch, Runnable onFailure) {}

  /** The last patch of a pod: its outcome until that has come, the version of the pod that it was made from, the nomination after it. */
  private static final class Written {
    final @Nullable String version;
    final String nomination;
    final List<Runnable> waiting = new ArrayList<>();
    @Nullable CompletionStage<WriteOutcome<Pod>> open;

    Written(@Nullable String version, String nomination, CompletionStage<WriteOutcome<Pod>> open) {
      this.version = version;
      this.nomination = nomination;
      this.open = open;
    }
  }

  PodPatches(ClusterWrites cluster, SchedulingThread thread, Function<String, @Nullable PodInfo> podByKey) {
    this.podByKey = podByKey;
    this.cluster = cluster;
    this.thread = thread;
  }

  void write(PodInfo pod, PodStatusPatch patch) {
    write(pod, patch, () -> {});
  }

  /** Writes the patch, and runs {@code onFailure} if it fails although the pod exists. */
  void write(PodInfo pod, PodStatusPatch patch, Runnable onFailure) {
    if (patch.nominatedNodeName() == null) {
      unsent.put(new Subject(pod.uid(), false), new Report(pod, patch, onFailure));
      sendReports();
      return;
    }
    if (!patch.conditions().isEmpty()) {
      dropReport(pod.uid());
    }
    send(pod, patch, onFailure, () -> {});
  }

  /** Drops the pod's report, unless it has been sent. */
  void dropReport(String uid) {
    unsent.remove(new Subject(uid, false));
  }

  /** Writes a nomination in its turn among the reports. */
  void reportNomination(PodInfo pod, String nodeName) {
    unsent.put(new Subject(pod.uid(), true), new Report(pod, new PodStatusPatch(List.of(), nodeName), () -> {}));
    sendReports();
  }

  /** Drops the nomination of {@link #reportNomination}, unless it has been sent. */
  void dropNominationReport(String uid) {
    unsent.remove(new Subject(uid, true));
  }

  /** Drops all unsent reports. The next leader writes what the pods lack. */
  void close() {
    unsent.clear();
  }

  private void sendReports() {
    if (sendingReports) {
      return; // an outcome that is known at once must not nest the calls
    }
    sendingReports = true;
    try {
      while (openReports < MAX_OPEN_REPORTS && !unsent.isEmpty()) {
        send(requireNonNull(unsent.remove(unsent.keySet().iterator().next())));
      }
    } finally {
      sendingReports = false;
    }
  }

  /** The pod may have got a nomination while its report waited, so its latest version counts. */
  private void send(Report report) {
    PodInfo latest = podByKey.apply(report.pod.key());
    send(latest != null && latest.uid().equals(report.pod.uid()) ? latest : report.pod, report.patch, report.onFailure, () -> {
      openReports--;
      sendReports();
    });
    openReports++;
  }

  private void send(PodInfo pod, PodStatusPatch patch, Runnable onFailure, Runnable onOutcome) {
    ObjectRef<Pod> ref = ObjectRef.of(ResourceKind.PODS, pod.pod());
    String nominated = patch.nominatedNodeName();
    String nomination = nominated == null ? nomination(pod) : nominated;
    Written before = last.get(pod.uid());
    CompletionStage<WriteOutcome<Pod>> stage =
        before == null || before.open == null
            ? cluster.patchPodStatus(ref, patch)
            : before.open.thenCompose(outcome -> cluster.patchPodStatus(ref, patch));
    Written written = new Written(version(pod), nomination, stage);
    last.put(pod.uid(), written);
    boolean echoMatters = nominated != null || before != null;
    thread.whenDone(stage, (outcome, thrown) -> {
      try {
        complete(pod, written, echoMatters, outcome, onFailure);
      } finally {
        onOutcome.run();
      }
    });
  }

  private void complete(PodInfo pod, Written written, boolean echoMatters, @Nullable WriteOutcome<Pod> outcome, Runnable onFailure) {
    written.open = null;
    boolean done = outcome != null && outcome.isDone();
    if (!done || !echoMatters) {
      last.remove(pod.uid(), written);
    }
    if (outcome instanceof WriteOutcome.NotFound) {
      LOG.debug("pod {} is gone", pod.key());
    } else if (!done) {
      LOG.warn("the status of pod {} was not updated: {}", pod.key(), outcome == null ? "no outcome" : outcome.describe());
      onFailure.run();
    }
    written.waiting.forEach(task -> whenWritten(pod.uid(), task));
  }

  /**
   * Drops the pod's unsent report, and runs the task when no patch of the pod is under way: before this method returns, or when the
   * last one has its outcome.
   */
  void whenWritten(String uid, Runnable task) {
    dropReport(uid);
    Written written = last.get(uid);
    if (written == null || written.open == null) {
      task.run();
    } else {
      written.waiting.add(task);
    }
  }

  /** The node that the pod is nominated to in the cluster, as far as is known. */
  String nomination(PodInfo pod) {
    Written written = last.get(pod.uid());
    if (written == null) {
      return pod.nominatedNodeName();
    }
    if (written.open == null && !Objects.equals(written.version, version(pod))) {
      last.remove(pod.uid());
      return pod.nominatedNodeName();
    }
    return written.nomination;
  }

  /** The pod needs no patches any more. */
  void forget(String uid) {
    dropReport(uid);
    last.remove(uid);
  }

  private static @Nullable String version(PodInfo pod) {
    return pod.pod().getMetadata().getResourceVersion();
  }
}
