package io.berth.conformance.custom;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.watches.BorrowedWatch;
import io.berth.profile.DefaultProfile;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A scheduler that reads pods from an application's informer. */
final class PartialInformerScenarioTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.on(time);
  private final CompletableFuture<Void> compared = new CompletableFuture<>();
  private Optional<String> lacking = Optional.empty();

  private final class PodsFromAnInformer implements ClusterEvents {
    @Override
    public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
      Watch watch = cluster.watch(kind, sink);
      return !kind.equals(ResourceKind.PODS) ? watch : new BorrowedWatch() {
        @Override
        public CompletionStage<Void> compareWithServer() {
          return compared;
        }

        @Override
        public Optional<String> gap() {
          return lacking;
        }

        @Override
        public void close() {
          watch.close();
        }
      };
    }
  }

  @Test
  void nothingIsBoundUntilTheInformerHasEveryPod() {
    cluster.createAll(List.of(node("n1").cpu("4").pods(110).obj(), pod("web").cpu("1").obj()));
    try (Scheduler scheduler = Scheduler.builder().cluster(cluster).watches(new PodsFromAnInformer()).profile(DefaultProfile.profile())
        .singleThreaded(time, time.executor()).build()) {
      scheduler.start();
      time.advance(Duration.ofMinutes(1));
      lacking = Optional.of("the pod other/db");
      compared.complete(null);
      time.advance(Duration.ofMinutes(1));

      assertThat(requireNonNull(cluster.pod("web")).getSpec().getNodeName()).isNullOrEmpty();
      assertThat(scheduler.notReadyReason()).get().asString().contains("no pod is scheduled without knowing the pod other/db");

      lacking = Optional.empty();
      time.advance(Duration.ofSeconds(2));

      assertThat(requireNonNull(cluster.pod("web")).getSpec().getNodeName()).isEqualTo("n1");
      assertThat(scheduler.notReadyReason()).isEmpty();
    }
  }
}
