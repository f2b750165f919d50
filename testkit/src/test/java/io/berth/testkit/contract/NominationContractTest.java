package io.berth.testkit.contract;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A correct plugin passes the kit, and each mistake fails it. */
final class NominationContractTest extends NominationContract<NominationContractTest.Seats> {
  private Supplier<Seats> plugin = Seats::new;
  private boolean strict;

  /** Holds a seat on the node of each nominated pod. */
  static class Seats implements NominationExtensions {
    final List<String> held = new ArrayList<>();

    @Override
    public String name() {
      return "Seats";
    }

    @Override
    public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
      held.remove(nodeName);
      held.add(nodeName);
    }

    @Override
    public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
      held.remove(nodeName);
    }
  }

  @Override
  protected boolean usesStrictChecks() {
    return strict;
  }

  @Override
  protected Seats create(Handle handle) {
    return plugin.get();
  }

  @Override
  protected Object holds(Seats seats) {
    return List.copyOf(seats.held);
  }

  @ParameterizedTest
  @EnumSource(NominationLoss.class)
  void findsAHoldThatLeaksForOneReason(NominationLoss forgotten) {
    plugin = () -> new Seats() {
      @Override
      public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
        if (reason != forgotten) {
          held.remove(nodeName);
        }
      }
    };

    assertThatThrownBy(switch (forgotten) {
      case BOUND -> this::bindingReleasesTheHoldOnAnyNode;
      case DELETED -> this::deletingThePodReleasesTheHold;
      case CLEARED -> this::aWithdrawnNominationIsReleased;
      case REPLACED -> this::aNominationToAnotherNodeReleasesTheFirst;
    }).hasStackTraceContaining("for the reason " + forgotten);
  }

  @Test
  void findsAPluginThatHoldsEarlyOrTwiceOrNeedsItsData() {
    plugin = () -> new Seats() {
      @Override
      public Object prepareNomination(CycleState state, PodInfo pod, String nodeName, List<PodInfo> victims) {
        held.add(nodeName);
        return nodeName;
      }

      @Override
      public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
        requireNonNull(data);
      }
    };

    assertThatThrownBy(this::preparingHoldsNothing).hasStackTraceContaining("prepareNomination must hold nothing");
    assertThatThrownBy(this::aSecondNominationToTheSameNodeReplacesTheFirst).hasStackTraceContaining("may come twice");
    assertThatThrownBy(this::aNominationFromTheStatusAfterARestartHasNoDataAndIsReleased).hasStackTraceContaining("gets null as its data");
  }

  @Test
  void aPluginThatNeverHoldsAnythingProvesNothing() {
    plugin = () -> new Seats() {
      @Override
      public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {}
    };

    assertThatThrownBy(this::aWithdrawnNominationIsReleased).hasMessageContaining("no random pod had anything held");
  }

  /** Has three seats on each node. A nominated pod is among the node's pods, but has no node name. */
  private static final class ThreeSeats extends Seats implements FilterPlugin {
    private final boolean countsHolds;

    ThreeSeats(boolean countsHolds) {
      this.countsHolds = countsHolds;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      long taken = node.pods().stream().filter(other -> countsHolds || !other.nodeName().isEmpty()).count();
      return taken < 3 ? Status.SUCCESS : Status.unschedulable("no seat");
    }
  }

  @Test
  @SuppressWarnings("JUnitMethodInvoked") // the contract's tests are what is tested
  void findsAHoldThatKeepsNoPodOut() {
    strict = true;
    plugin = () -> new ThreeSeats(true);
    aHoldKeepsALowerPriorityOut();

    plugin = () -> new ThreeSeats(false);
    assertThatThrownBy(this::aHoldKeepsALowerPriorityOut).hasStackTraceContaining("took what is held");
  }
}
