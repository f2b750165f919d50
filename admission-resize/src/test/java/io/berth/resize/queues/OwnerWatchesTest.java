package io.berth.resize.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.resource.EffectiveRequests;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OwnerWatchesTest {
  private static final EffectiveRequests RULE = EffectiveRequests.perContainer();
  private static final ResourceKind<PartialObjectMetadata> JOBS = ResourceKind.metadataOf("batch/v1", "Job");
  private static final WatchScope<PartialObjectMetadata> BY_NAME = JOBS.named("x").inNamespace("ns");

  private final PartialObjectMetadata job = PodJobTest.owner("batch/v1", "Job", null, "kai.scheduler/queue", "a");
  private final Pod pod = PodJobTest.pod("p", job, "kai.scheduler/queue", "own");
  private final QueueAccounting accounting = new QueueAccounting();
  private final Map<WatchScope<?>, EventSink<PartialObjectMetadata>> open = new HashMap<>();
  private final List<String> warnings = new ArrayList<>();
  private final OwnerWatches watches = new OwnerWatches(accounting, (scope, sink) -> {
    open.put(scope, sink);
    return () -> open.remove(scope);
  }, warnings::add);

  private String queue() {
    PodJob found = accounting.job(QueuePod.of(pod, RULE));
    return found.awaitsOwner() ? "waits" : found.membership().queue();
  }

  @Test
  void aPodIsHeldUntilItsOwnersKindIsListed() {
    accounting.put(pod, RULE);
    assertThat(new CapacityCheck(accounting).blockOf(QueuePod.of(pod, RULE)))
        .hasToString("waiting for the labels of the pod's owner, Job x");
    assertThat(watches.isBusy()).isTrue();

    open.get(JOBS.all()).added(job);
    open.get(JOBS.all()).synced();
    assertThat(queue()).isEqualTo("a");
    assertThat(open).containsOnlyKeys(JOBS.all());
    assertThat(watches.isBusy()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true, a", "false, own"})
  void anOwnerThatTheWatchLacksIsListedByName(boolean exists, String queue) {
    accounting.put(pod, RULE);
    open.get(JOBS.all()).synced();
    assertThat(queue()).isEqualTo("waits");

    if (exists) {
      open.get(BY_NAME).added(job);
    }
    open.get(BY_NAME).synced();
    assertThat(queue()).isEqualTo(queue);
    assertThat(open).containsOnlyKeys(JOBS.all());
  }

  @Test
  void aForbiddenKindGivesOneWarningAndCountsOnceItIsAllowed() {
    accounting.put(pod, RULE);
    var forbidden = new WatchFailure(JOBS, WatchFailure.Reason.FORBIDDEN, "no");
    open.get(JOBS.all()).interrupted(forbidden);
    open.get(JOBS.all()).interrupted(forbidden);
    assertThat(queue()).isEqualTo("own");
    assertThat(warnings).singleElement().asString().contains("jobs.batch/v1", "grant list and watch", "only the pods' own");

    open.get(JOBS.all()).added(job);
    assertThat(queue()).isEqualTo("a");
  }

  @Test
  void anOutageKeepsThePodWaiting() {
    accounting.put(pod, RULE);
    open.get(JOBS.all()).interrupted(new WatchFailure(JOBS, WatchFailure.Reason.UNREACHABLE, "down"));

    assertThat(queue()).isEqualTo("waits");
  }
}
