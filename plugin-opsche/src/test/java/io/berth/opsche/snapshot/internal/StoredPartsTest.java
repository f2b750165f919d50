package io.berth.opsche.snapshot.internal;

import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.state.StateStorage;
import io.berth.services.internal.state.StoredState;
import io.berth.testkit.FakeCache;
import io.berth.testkit.FakeHandle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** The parts that plans have in version 1 of the stored state. */
final class StoredPartsTest {
  private final FakeHandle handle = new FakeHandle(new FakeCache());
  private final PodInfo replica = PodInfo.of(pod("web-0").ownerReference("apps/v1", "ReplicaSet", "web").obj().edit()
      .editMetadata().withCreationTimestamp("2026-01-01T00:00:10Z").endMetadata().build(), handle.effectiveRequests());

  @Test
  void movedReplicasStayReadable() throws IOException {
    var moved = new MovedReplicas(handle, SchedulerServices.of(handle).storedState);

    restore("""
        {"version": 1, "parts": {"movedReplicas": [
          {"workload": "ReplicaSet/default/web", "at": "2026-01-01T00:00:00Z", "goneBy": "2026-01-01T00:00:30Z"}]}}""");

    assertThat(moved.restsUntil(replica)).isEqualTo("2026-01-01T01:00:30Z");
  }

  @Test
  void missingReplacementsStayReadable() throws IOException {
    MissingReplacements missing = MissingReplacements.of(handle);

    restore("""
        {"version": 1, "parts": {"missingReplacements": [{"workload": "ReplicaSet/default/web", "pods": ["u"]}]}}""");

    assertThat(missing.concern(replica)).isTrue();
  }

  private void restore(String json) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(json.getBytes(UTF_8));
    }
    StoredState state = SchedulerServices.of(handle).storedState;
    state.keepIn(new StateStorage() {
      @Override
      public CompletionStage<WriteOutcome<byte[]>> read() {
        return completedFuture(new WriteOutcome.Done<>(bytes.toByteArray()));
      }

      @Override
      public CompletionStage<WriteOutcome<byte[]>> write(byte[] next) {
        return completedFuture(new WriteOutcome.Done<>(next));
      }
    });
    state.enable();
    state.read(state::restore);
    handle.time().advance(Duration.ZERO);
  }
}
