package io.berth.testkit.contract;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.VictimExtensions;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeHandle;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A correct plugin passes the kit, and each mistake fails it. */
final class VictimContractTest extends VictimContract<VictimContractTest.Leases> {

  private static final ResourceKind<ConfigMap> LEASES = ResourceKind.of(ConfigMap.class);

  private Function<Handle, Leases> plugin = Leases::new;

  /** A pod's lease is a ConfigMap of its name, which has its UID. */
  static class Leases implements VictimExtensions {
    private final Handle handle;
    final Lister<ConfigMap> leases;

    Leases(Handle handle) {
      this.handle = handle;
      leases = handle.lister(LEASES);
    }

    @Override
    public String name() {
      return "Leases";
    }

    @Override
    public List<String> unreleased(PodInfo victim) {
      ConfigMap lease = leases.get(victim.namespace(), victim.name());
      return lease != null && victim.uid().equals(lease.getData().get("uid")) ? List.of("lease") : List.of();
    }

    @Override
    public List<PodInfo> departedPods(Set<String> nodeNames) {
      return leases.list().stream().map(lease -> pod(lease.getMetadata().getName()).on(lease.getData().get("node")).info())
          .filter(pod -> nodeNames.contains(pod.nodeName()) && handle.pod(pod.key()) == null).toList();
    }

    @Override
    public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String node) {
      return departedPods(Set.of(node)).isEmpty() ? PreemptionEligibility.ELIGIBLE : PreemptionEligibility.notEligible("a lease is ending");
    }
  }

  private static ConfigMap leaseOf(PodInfo pod) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace(pod.namespace()).withName(pod.name()).endMetadata()
        .addToData("node", pod.nodeName()).addToData("uid", pod.uid()).build();
  }

  @Override
  protected boolean usesStrictChecks() {
    return true;
  }

  @Override
  protected Leases create(Handle handle) {
    return plugin.apply(handle);
  }

  @Override
  protected void allocate(FakeHandle handle, PodInfo pod) {
    handle.objects(LEASES).add(leaseOf(pod));
  }

  @Override
  protected void release(FakeHandle handle, PodInfo pod) {
    handle.objects(LEASES).delete(leaseOf(pod));
  }

  @ParameterizedTest
  @CsvSource({"0, must name the resource", "1, must be empty after the release"})
  void findsAResourceThatIsNeverOrAlwaysReported(int reported, String message) {
    plugin = handle -> new Leases(handle) {
      @Override
      public List<String> unreleased(PodInfo victim) {
        return Collections.nCopies(reported, "lease");
      }
    };

    assertThatThrownBy(this::aResourceIsReportedUntilItIsReleased).hasStackTraceContaining(message);
  }

  @Test
  void findsAVictimThatIsLostInARestart() {
    plugin = handle -> new Leases(handle) {
      @Override
      public List<PodInfo> departedPods(Set<String> nodeNames) {
        return List.of();
      }
    };

    assertThatThrownBy(this::aVictimOfAnEarlierSchedulerIsFoundOnItsNode).hasStackTraceContaining("departedPods must find");
  }

  @Test
  void findsAPluginThatReportsTheResourcesOfOtherPods() {
    plugin = handle -> new Leases(handle) {
      @Override
      public List<String> unreleased(PodInfo victim) {
        return Collections.nCopies(leases.list().size(), "lease");
      }
    };

    assertThatThrownBy(this::theResourceOfAnotherPodIsNotReportedForAVictim).hasStackTraceContaining("only the victim's own resources");
  }

  @Test
  void findsAPluginThatGoesByName() {
    plugin = handle -> new Leases(handle) {
      @Override
      public List<String> unreleased(PodInfo victim) {
        return leases.get(victim.namespace(), victim.name()) == null ? List.of() : List.of("lease");
      }
    };

    assertThatThrownBy(this::theResourceOfALaterPodOfTheSameNameIsNotReportedForAVictim).hasStackTraceContaining("by the victim's UID");
  }
}
