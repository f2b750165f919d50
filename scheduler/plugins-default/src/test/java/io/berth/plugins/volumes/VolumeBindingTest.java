package io.berth.plugins.volumes;

import static io.berth.plugins.volumes.VolumeBench.DRIVER;
import static io.berth.plugins.volumes.VolumeBench.HOST;
import static io.berth.plugins.volumes.VolumeBench.boundClaim;
import static io.berth.plugins.volumes.VolumeBench.capacity;
import static io.berth.plugins.volumes.VolumeBench.delayedClass;
import static io.berth.plugins.volumes.VolumeBench.driver;
import static io.berth.plugins.volumes.VolumeBench.localVolume;
import static io.berth.plugins.volumes.VolumeBench.unboundClaim;
import static io.berth.plugins.volumes.VolumeBench.volume;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.PodInPreBind;
import io.berth.framework.Status;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpecBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** VolumeBinding from PreFilter to PreBind. The reasons are upstream's. */
class VolumeBindingTest {
  private static final String NO_PROVISIONER = "kubernetes.io/no-provisioner";
  private static final String NO_VOLUME = "node(s) didn't find available persistent volumes to bind";

  private final VolumeBench bench = new VolumeBench(VolumePlugins.VOLUME_BINDING);
  private final VolumeBinding plugin = (VolumeBinding) bench.plugin;
  private final PodFixture pod = pod("db").pvc("data");

  private void reserveOnN1() {
    assertThat(bench.filter(pod, "n1")).isSuccess();
    assertThat(plugin.reserve(bench.state, pod.info(), "n1")).isSuccess();
  }

  private CompletableFuture<Status> preBindOnN1() {
    reserveOnN1();
    CompletableFuture<Status> result = plugin.preBind(bench.state, pod.info(), "n1", Cancellation.NEVER).toCompletableFuture();
    bench.handle.time().run();
    return result;
  }

  private Status filterInAnotherCycle(PodFixture other) {
    var state = new CycleState();
    plugin.preFilter(state, other.info(), bench.handle.cache().snapshot());
    return plugin.filter(state, other.info(), bench.handle.cache().node("n1"));
  }

  private long score(String node) {
    bench.preFilter(pod);
    return plugin.score(bench.state, pod.info(), bench.handle.cache().node(node));
  }

  @Test
  void aPodWaitsForAClaimThatIsMissingOrThatTheControllerHasYetToBind() {
    assertThat(bench.preFilter(pod)).isReject().isUnresolvable().hasReasons("persistentvolumeclaim \"data\" not found");

    bench.put(unboundClaim("data", "1Gi"));

    assertThat(bench.preFilter(pod)).isReject().isUnresolvable().hasReasons("pod has unbound immediate PersistentVolumeClaims");
  }

  @Test
  void aBoundVolumeKeepsThePodOnItsNode() {
    bench.put(localVolume("disk", "1Gi", "n1"), boundClaim("data", "disk"));

    assertThat(bench.filter(pod, "n1")).isSuccess();
    assertThat(bench.filter(pod, "n2")).isUnresolvable().hasReasons("node(s) didn't match PersistentVolume's node affinity");
    assertThat(bench.explain(pod, "n2")).containsExactly("claim data has volume disk, which is only reachable from " + HOST + "=n1");
  }

  @Test
  void twoClaimsOfAPodDoNotShareOneAvailableVolume() {
    bench.put(delayedClass(NO_PROVISIONER), localVolume("disk", "5Gi", "n1"), unboundClaim("data", "1Gi"), unboundClaim("logs", "1Gi"));

    assertThat(bench.filter(pod, "n1")).isSuccess();
    assertThat(bench.filter(pod, "n2")).isUnresolvable().hasReasons(NO_VOLUME);
    assertThat(bench.filter(pod("both").pvc("data").pvc("logs"), "n1")).hasReasons(NO_VOLUME);
  }

  @Test
  void aNewVolumeNeedsEnoughPublishedCapacity() {
    bench.put(delayedClass(DRIVER), driver(new CSIDriverSpecBuilder().withStorageCapacity(true)), unboundClaim("data", "60Gi"));
    bench.put(capacity("n1", "60Gi"), capacity("n2", "59Gi"));

    assertThat(bench.filter(pod, "n1")).isSuccess();
    assertThat(bench.filter(pod, "n2")).isUnresolvable().hasReasons("node(s) did not have enough free storage");
    assertThat(bench.explain(pod, "n2")).singleElement().asString().contains("fits no CSIStorageCapacity");
  }

  @Test
  void byDefaultANodeScoresThePercentageOfItsStorageThatStaysFree() {
    bench.put(delayedClass(DRIVER), driver(new CSIDriverSpecBuilder().withStorageCapacity(true)), unboundClaim("data", "20Gi"));
    bench.put(capacity("n1", "100Gi"), capacity("n2", "40Gi"));

    assertThat(score("n1")).isEqualTo(80);
    assertThat(score("n2")).isEqualTo(50);
  }

  @Test
  void aReservedVolumeIsHiddenFromOtherClaimsUntilUnreserve() {
    bench.put(delayedClass(NO_PROVISIONER), localVolume("disk", "5Gi", "n1"), unboundClaim("data", "1Gi"), unboundClaim("logs", "1Gi"));
    PodFixture other = pod("other").pvc("logs");

    reserveOnN1();
    assertThat(filterInAnotherCycle(other)).hasReasons(NO_VOLUME);

    plugin.unreserve(bench.state, pod.info(), "n1");
    assertThat(filterInAnotherCycle(other)).isSuccess();
    assertThat(bench.handle.published()).as("an event that wakes the other pod").hasSize(1);
  }

  @Test
  void preBindWritesTheChosenVolumeAndWaitsUntilItsClaimIsBound() {
    bench.put(delayedClass(NO_PROVISIONER), localVolume("disk", "5Gi", "n1"), unboundClaim("data", "1Gi"));

    CompletableFuture<Status> result = preBindOnN1();
    assertThat(bench.handle.recordedWrites().requests()).singleElement().asString().matches("update persistentvolumes .*disk");
    assertThat(result).isNotDone();

    bench.put(boundClaim("data", "disk"));
    assertThat(result).isCompletedWithValue(Status.SUCCESS);
  }

  @Test
  void preBindFailsWhenTheProvisionerGivesTheSelectedNodeBack() {
    bench.put(delayedClass(DRIVER), unboundClaim("data", "1Gi"));
    CompletableFuture<Status> result = preBindOnN1();
    assertThat(bench.handle.recordedWrites().requests()).containsExactly("update persistentvolumeclaims default/data");

    bench.put(unboundClaim("data", "1Gi"));

    assertThat(result).isCompletedWithValue(Status.error("binding volumes: selectedNode annotation reset for PVC \"data\""));
  }

  /** This test and the next two are upstream's TestPreBindPreemption. */
  @Test
  void aPodThatIsPreemptedBeforeVolumeBindingWritesNothing() {
    bench.put(delayedClass(DRIVER), unboundClaim("data", "1Gi"));
    assertThat(inPreBind().cancelPod("preempted")).isTrue();

    assertThat(preBindOnN1()).isCompletedWithValueMatching(status -> !status.isSuccess());
    assertThat(bench.handle.recordedWrites().requests()).isEmpty();
  }

  @Test
  void aPodWhoseVolumeBindingHasStartedCannotBePreemptedInMemory() {
    bench.put(delayedClass(DRIVER), unboundClaim("data", "1Gi"));
    PodInPreBind preBinding = inPreBind();

    assertThat(preBindOnN1()).isNotDone();
    assertThat(bench.handle.recordedWrites().requests()).containsExactly("update persistentvolumeclaims default/data");
    assertThat(preBinding.cancelPod("preempted")).isFalse();
  }

  @Test
  void aPodWhoseVolumesAreBoundCanBePreemptedInMemory() {
    bench.put(localVolume("disk", "1Gi", "n1"), boundClaim("data", "disk"));
    PodInPreBind preBinding = inPreBind();

    assertThat(preBindOnN1()).isCompletedWithValue(Status.SUCCESS);
    assertThat(bench.handle.recordedWrites().requests()).isEmpty();
    assertThat(preBinding.cancelPod("preempted")).isTrue();
  }

  /** Puts the pod into PreBind, where the first of a cancellation and a mark wins. */
  private PodInPreBind inPreBind() {
    var preBinding = new PodInPreBind() {
      private boolean cancelled;
      private boolean marked;

      @Override
      public boolean cancelPod(String reason) {
        cancelled = !marked;
        return cancelled;
      }

      @Override
      public boolean markPrebound() {
        marked = !cancelled;
        return marked;
      }
    };
    bench.handle.preBinding(pod.info().uid(), preBinding);
    return preBinding;
  }

  @Test
  void preBindGivesUpAfterTenMinutes() {
    bench.put(delayedClass(DRIVER), unboundClaim("data", "1Gi"));
    CompletableFuture<Status> result = preBindOnN1();

    bench.handle.time().advance(Duration.ofSeconds(599));
    assertThat(result).isNotDone();

    bench.handle.time().advance(Duration.ofSeconds(2));
    assertThat(result).isCompletedWithValue(Status.error("binding volumes: context deadline exceeded"));
  }
}
