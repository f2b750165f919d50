package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Handle;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.PermitContract;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

final class ApprovalTest {
  @AutoClose private final ApprovalService service = new ApprovalService();

  ApprovalTest() throws IOException {}

  private Approval plugin(Handle handle) {
    return new Approval(handle, new Approval.Args(Optional.of(service.url()), Optional.of(Duration.ofMinutes(2))));
  }

  private Scenario scenario() {
    return Scenario.withNodes(node("n1").cpu("4")).using("Approval", this::plugin).inThisOrderOnly();
  }

  @Test
  void aRefusedPodIsAskedForAgainOnlyAfterTheDelay() {
    scenario()
        .arrives(pod("p").label("approval", "required"), pod("plain"))
        .then(stage -> assertThat(stage.pod("plain")).isOn("n1"))
        .when("it is approved", stage -> service.approved.add("default/p"))
        .when("another pod is deleted", stage -> stage.delete("plain"))
        .after(Duration.ofSeconds(119))
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("not approved (HTTP 403)"))
        .after(Duration.ofSeconds(1))
        .then(stage -> assertThat(stage.pod("p")).isOn("n1"))
        .run();

    assertThat(service.calls).hasValue(2);
  }

  @Test
  void anUrgentPodPreemptsOnlyOnceItIsApproved() {
    scenario().running(pod("low").cpu("4").on("n1"))
        .arrives(pod("p").label("approval", "required").priority(10).cpu("4"))
        .after(Duration.ofMinutes(5))
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("not approved (HTTP 403)"))
        .then(stage -> assertThat(stage.pod("low")).isOn("n1"))
        .when("it is approved", stage -> service.approved.add("default/p"))
        .after(Duration.ofMinutes(2))
        .then(stage -> assertThat(stage.pod("p")).isOn("n1").evictsExactly("low"))
        .run();
  }

  @Test
  void aFailingServiceApprovesNothing() {
    assertThat(scenario().schedule(pod("unanswered").label("approval", "required"))).isPendingBecause("the approval service failed");
  }

  @Nested
  class Waits extends PermitContract<Approval> {
    @Override
    protected Approval create(Handle handle) {
      service.approved.add("trusted/p");
      return plugin(handle);
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return pod.label("approval", "required").namespace(random.nextBoolean() ? "trusted" : "default");
    }

    @Override
    protected int cases() {
      return 10;
    }
  }
}
