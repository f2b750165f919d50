package io.berth.scheduler;

import static io.berth.framework.cluster.ResourceKind.NODES;
import static io.berth.framework.cluster.ResourceKind.PODS;
import static io.berth.framework.cluster.ResourceKind.SERVICES;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.PostBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Profile;
import io.berth.framework.Status;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchFailure.Reason;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.fake.SchedulerHarness;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class UnavailableKindsScenarioTest {
  private Handle reader;
  private Handle other;
  private SchedulerHarness harness;
  private Informer<Service> services;

  private record Reader(String name, Set<ResourceKind<?>> reads, Set<ResourceKind<?>> optionalKinds) implements PreEnqueuePlugin {
    @Override
    public Status preEnqueue(PodInfo pod) {
      return Status.SUCCESS;
    }
  }

  private interface Full extends FilterPlugin {
    @Override
    default String name() {
      return "Full";
    }
  }

  private record Passive(String name, Set<ResourceKind<?>> reads) implements PostBindPlugin {
    @Override
    public void postBind(CycleState state, PodInfo pod, String nodeName) {}
  }

  private record ClosedByAService(String name, Informer<Service> services) implements PreEnqueuePlugin {
    @Override
    public Status preEnqueue(PodInfo pod) {
      return services.list().isEmpty() ? Status.SUCCESS : Status.unschedulable("closed");
    }
  }

  @Tag("slow")
  @Test
  void preEnqueueHoldsAPodThatWasListedBeforeTheObjectThatHoldsIt() {
    start(optional().enable("Gate", handle -> new ClosedByAService("Gate", handle.informer(SERVICES))));

    harness.cluster.sink(SERVICES)
        .added(new ServiceBuilder().withNewMetadata().withNamespace("default").withName("s").endMetadata().build());
    servicesAppear();

    assertThat(harness.nodeOf("p")).isEmpty();
    assertThat(harness.scheduler().queue().waitOf("default/p").orElseThrow().isHeldBy("Gate")).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_SERVED", "FORBIDDEN"})
  void aMissingOptionalKindBlocksNothingAndIsUsedWhenItAppears(Reason reason) {
    start(optional());
    assertThat(harness.scheduler().notReadyReason()).contains("waiting for the first lists of services.v1");
    assertThat(harness.nodeOf("p")).isEmpty();

    fail(SERVICES, reason);

    assertThat(harness.nodeOf("p")).isEqualTo("n1");
    assertThat(harness.scheduler().isSynced()).isTrue();
    assertThat(harness.scheduler().notReadyReason()).isEmpty();
    assertThat(services.isAvailable()).isFalse();
    servicesAppear();
    assertThat(services.isAvailable()).isTrue();
    assertThat(harness.scheduler().watchFailures()).isEmpty();
  }

  @Test
  void aPodThatSeveralMissingKindsHoldGetsOneShortReason() {
    start(required().enable("Other", handle -> new Passive("Other", Set.of(ResourceKind.NAMESPACES))));

    fail(SERVICES, Reason.FORBIDDEN);
    fail(ResourceKind.NAMESPACES, Reason.FORBIDDEN);

    assertThat(harness.scheduler().queue().waitOf("default/p").orElseThrow().message())
        .contains("services.v1", "namespaces.v1").containsOnlyOnce("grant list and watch").doesNotContain("no way");
  }

  @Test
  void aKindThatOnePluginRequiresHoldsOnlyThePodsOfItsProfile() {
    start(optional().enable("Required", handle -> new Reader("Required", Set.of(SERVICES), Set.of())));

    fail(SERVICES, Reason.FORBIDDEN);
    harness.given(pod("later").obj(), pod("q").schedulerName("other").obj());

    assertThat(harness.cluster.bindings()).containsExactly("q>n1");
    assertThat(harness.scheduler().isSynced()).isFalse();
    assertThat(reader.planning().isSynced()).isFalse();
    assertThat(reader.planning().isRunning()).isTrue();
    assertThat(harness.scheduler().notReadyReason())
        .contains("access to services.v1 is forbidden (if the server has this kind, grant list and watch): no way");
    servicesAppear();
    assertThat(harness.cluster.bindings()).containsExactlyInAnyOrder("q>n1", "p>n1", "later>n1");
    assertThat(harness.scheduler().notReadyReason()).isEmpty();
    assertThat(reader.planning().isSynced()).isTrue();
  }

  @Test
  void otherProfilesGoOnPlanningButNotForThePodsThatAreHeld() {
    start(required());
    assertThat(other.planning().isSynced()).isFalse();

    fail(SERVICES, Reason.FORBIDDEN);

    PodInfo held = other.pod("default/p");
    assertThat(other.planning().isSynced()).isTrue();
    assertThat(other.planning().trial(trial -> trial.place(held, "n1")).message()).contains("services.v1 is forbidden");
    assertThat(other.planning().nominate(held, "n1", List.of()).message()).contains("services.v1 is forbidden");
  }

  @Test
  void theHoldEndsAlsoInAProfileWithoutPreEnqueuePlugins() {
    start(required().enable("Full", handle -> (Full) (state, pod, node) -> Status.unschedulable("full")));
    fail(SERVICES, Reason.FORBIDDEN);

    servicesAppear();

    assertThat(harness.scheduler().queue().waitOf("default/p").orElseThrow().stage()).isEqualTo(PodWait.Stage.UNSCHEDULABLE);
  }

  @Test
  void aKindWhoseListKeepsFailingIsSkippedAfterThirtySeconds() {
    start(optional());

    fail(SERVICES, Reason.ERROR);

    assertThat(harness.advance(Duration.ofSeconds(29)).nodeOf("p")).isEmpty();
    assertThat(harness.advance(Duration.ofSeconds(1)).nodeOf("p")).isEqualTo("n1");
  }

  @Test
  void afterPodsWereForbiddenTooASkippedKindGetsAnotherAttempt() {
    harness = SchedulerHarness.unsynced(optional().build()).given(node("n1").obj(), pod("p").obj());
    fail(SERVICES, Reason.FORBIDDEN);
    fail(PODS, Reason.FORBIDDEN);

    harness.cluster.sink(NODES).synced();
    harness.cluster.sink(PODS).synced();

    assertThat(harness.run().advance(Duration.ofSeconds(9)).nodeOf("p")).isEmpty();
    assertThat(harness.scheduler().notReadyReason()).get().asString().endsWith("waiting for the first lists of services.v1");
    assertThat(harness.advance(Duration.ofSeconds(1)).nodeOf("p")).isEqualTo("n1");
  }

  @Test
  void anOutageNeverSkipsAKind() {
    start(optional());

    fail(SERVICES, Reason.ERROR);
    fail(SERVICES, Reason.UNREACHABLE);

    assertThat(harness.advance(Duration.ofMinutes(2)).nodeOf("p")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"UNREACHABLE", "FORBIDDEN", "ERROR"})
  void anInterruptedWatchMakesTheSchedulerUnreadyButNotUnhealthy(Reason reason) {
    start(optional());
    servicesAppear();

    fail(SERVICES, reason);

    assertThat(harness.scheduler().notReadyReason()).get().asString().endsWith("no way");
    assertThat(harness.scheduler().healthy()).isTrue();
    harness.cluster.sink(SERVICES).resumed();
    assertThat(harness.run().scheduler().notReadyReason()).isEmpty();
  }

  private Profile.Builder optional() {
    return profile("default-scheduler")
        .enable(
            "Optional",
            handle -> {
              services = handle.informer(SERVICES);
              reader = handle;
              return new Reader("Optional", Set.of(SERVICES), Set.of(SERVICES));
            });
  }

  private static Profile.Builder required() {
    return profile("default-scheduler").enable("Required", handle -> new Passive("Required", Set.of(SERVICES)));
  }

  private Passive keepOther(Handle handle) {
    other = handle;
    return new Passive("Other", Set.of());
  }

  private void start(Profile.Builder profile) {
    Profile second = profile("other").enable("Other", this::keepOther).build();
    harness = SchedulerHarness.unsynced(profile.build(), second).given(node("n1").obj(), pod("p").obj());
    harness.cluster.sink(NODES).synced();
    harness.cluster.sink(PODS).synced();
    harness.run();
  }

  private void fail(ResourceKind<?> kind, Reason reason) {
    harness.cluster.sink(kind).interrupted(new WatchFailure(kind, reason, "no\nway"));
    harness.run();
  }

  private void servicesAppear() {
    harness.cluster.sink(SERVICES).synced();
    harness.cluster.sink(SERVICES).resumed();
    harness.run();
  }
}
