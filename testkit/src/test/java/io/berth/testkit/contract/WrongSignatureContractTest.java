package io.berth.testkit.contract;

import static io.berth.testkit.Fixtures.namespace;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeOnly;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.Namespace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class WrongSignatureContractTest {
  /** Depends on a label of a namespace, which only its correct signatures include. */
  private record Frozen(Lister<Namespace> namespaces, boolean correct) implements FilterPlugin, ScorePlugin {
    @Override
    public String name() {
      return "Frozen";
    }

    private boolean isFrozen() {
      return "true".equals(requireNonNull(namespaces.get("", "shop")).getMetadata().getLabels().get("frozen"));
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return isFrozen() ? Status.unschedulable("frozen") : Status.SUCCESS;
    }

    @Override
    public Object filterSignature(CycleState state, PodInfo pod) {
      return correct && isFrozen();
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return isFrozen() ? 0 : 1;
    }

    @Override
    public Object scoreSignature(CycleState state, PodInfo pod) {
      return filterSignature(state, pod);
    }
  }

  /** Reads the pod, which its marker denies. */
  private record ByPod(String name) implements FilterPlugin, NodeOnly {
    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return Status.unschedulable("no room for " + pod.name());
    }
  }

  private static List<Namespace> namespaces(RandomGenerator random) {
    return List.of(namespace("shop", "frozen", Boolean.toString(random.nextBoolean())));
  }

  @SuppressWarnings("JUnitMethodInvoked") // the contract's tests are what is tested
  private static void checkFilter(boolean correct) {
    new FilterContract<Frozen>() {
      @Override
      protected Frozen create(Handle handle) {
        return new Frozen(handle.lister(ResourceKind.NAMESPACES), correct);
      }

      @Override
      protected List<Namespace> otherObjects(RandomGenerator random) {
        return namespaces(random);
      }
    }.whereItsSignaturesAreEqualSoAreItsAnswers();
  }

  @SuppressWarnings("JUnitMethodInvoked") // the contract's tests are what is tested
  private static void checkScore(boolean correct) {
    new ScoreContract<Frozen>() {
      @Override
      protected Frozen create(Handle handle) {
        return new Frozen(handle.lister(ResourceKind.NAMESPACES), correct);
      }

      @Override
      protected List<Namespace> otherObjects(RandomGenerator random) {
        return namespaces(random);
      }
    }.equalSignaturesHaveEqualScores();
  }

  private record Load(String name, LongSupplier load) implements ScorePlugin, NodeOnly {
    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return load.getAsLong() % 100;
    }
  }

  @SuppressWarnings("JUnitMethodInvoked") // the contract's tests are what is tested
  private static void checkLoad(Function<Handle, LongSupplier> polling) {
    new ScoreContract<Load>() {
      @Override
      protected Load create(Handle handle) {
        return new Load("Load", polling.apply(handle));
      }
    }.equalSignaturesHaveEqualScores();
  }

  @Test
  void aSignatureMustCoverWhatAPeriodicTaskChangesButNotWhatTheSchedulerPolls() {
    var source = new AtomicLong();
    assertThatThrownBy(() -> checkLoad(handle -> {
      handle.every(Duration.ofSeconds(30), source::incrementAndGet);
      return source::get;
    })).hasStackTraceContaining("of Load").hasStackTraceContaining("scoreSignature");

    checkLoad(handle -> {
      var polled = handle.poll("load", Duration.ofSeconds(30), Duration.ofSeconds(30), source::incrementAndGet);
      return () -> polled.latest().orElse(0L);
    });
  }

  @Test
  void aSignatureThatLeavesOutAnotherObjectFails() {
    assertThatThrownBy(() -> checkFilter(false)).hasStackTraceContaining("of Frozen").hasStackTraceContaining("filterSignature");
    assertThatThrownBy(() -> checkScore(false)).hasStackTraceContaining("of Frozen").hasStackTraceContaining("scoreSignature");
  }

  @Test
  @SuppressWarnings("JUnitMethodInvoked") // the contract's tests are what is tested
  void aNodeOnlyPluginThatReadsThePodIsToldToReplaceTheMarker() {
    var contract = new FilterContract<ByPod>() {
      @Override
      protected ByPod create(Handle handle) {
        return new ByPod("ByPod");
      }
    };

    assertThatThrownBy(contract::whereItsSignaturesAreEqualSoAreItsAnswers)
        .hasStackTraceContaining("replace NodeOnly with a filterSignature");
  }

  @Tag("slow")
  @Test
  void aCompleteSignaturePasses() {
    assertThatCode(() -> checkFilter(true)).doesNotThrowAnyException();
    assertThatCode(() -> checkScore(true)).doesNotThrowAnyException();
  }
}
