package io.berth.simulator;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.LimitRangeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import org.junit.jupiter.api.Test;

class QuotaAdmissionTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).admission(true).build();

  private static ResourceQuota quota(String resource, String amount, String... scopes) {
    return new ResourceQuotaBuilder().withNewMetadata().withName("q").withNamespace("default").endMetadata()
        .withNewSpec().addToHard(resource, new Quantity(amount)).withScopes(scopes).endSpec().build();
  }

  private Pod create(PodFixture pod) {
    return cluster.create(pod.withoutUid().obj());
  }

  @Test
  void deletedAndFinishedPodsReleaseTheirUsage() {
    cluster.create(quota("requests.cpu", "2"));
    Pod deleted = create(pod("a").cpu("1"));
    Pod finished = create(pod("b").cpu("1"));
    cluster.remove(deleted);
    assertThatThrownBy(() -> create(pod("c").cpu("2")))
        .hasMessageEndingWith("exceeded quota: q, requested: requests.cpu=2, used: requests.cpu=1, limited: requests.cpu=2");

    cluster.update(finished.edit().editStatus().withPhase("Succeeded").endStatus().build());

    assertThat(create(pod("c").cpu("2"))).isEqualTo(cluster.pod("c"));
  }

  @Test
  void podsOfADumpAreCountedButNeverRefused() {
    cluster.create(pod("before").obj());
    cluster.create(quota("pods", "1"));
    cluster.create(pod("after").obj());

    assertThatThrownBy(() -> create(pod("new"))).hasMessageContaining("used: pods=2, limited: pods=1");
  }

  @Test
  void aChangedQuotaAppliesAtOnceAndOnlyInItsNamespace() {
    cluster.create(quota("pods", "1"));
    create(pod("a"));
    create(pod("elsewhere").namespace("other"));
    cluster.update(quota("pods", "2"));
    create(pod("b"));

    assertThatThrownBy(() -> create(pod("c"))).hasMessageContaining("used: pods=2, limited: pods=2");
  }

  @Test
  void aScopedQuotaIgnoresOtherPods() {
    cluster.create(quota("pods", "0", "BestEffort"));
    create(pod("burstable").cpu("1"));

    assertThatThrownBy(() -> create(pod("best-effort"))).hasMessageContaining("used: pods=0");
  }

  @Test
  void limitRangeDefaultsSatisfyAQuotaAndAreCharged() {
    cluster.create(quota("limits.cpu", "3"));
    assertThatThrownBy(() -> create(pod("a").cpu("1"))).hasMessageContaining("failed quota: q: must specify limits.cpu for: ");

    cluster.create(new LimitRangeBuilder().withNewMetadata().withName("r").endMetadata()
        .withNewSpec().addNewLimit().withType("Container").addToMax("cpu", new Quantity("2")).endLimit().endSpec().build());
    create(pod("a").cpu("1"));

    assertThatThrownBy(() -> create(pod("b").cpu("1"))).hasMessageContaining("requested: limits.cpu=2, used: limits.cpu=2");
  }
}
