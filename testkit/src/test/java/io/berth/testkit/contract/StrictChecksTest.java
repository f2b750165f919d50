package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NominationLoss;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import io.berth.testkit.PodFixture;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** A correct plugin with a ledger passes the strict checks. Each mistake fails one of them, and passes while they are off. */
final class StrictChecksTest {
  private Supplier<LicenceLedger> plugin = LicenceLedger::new;
  private boolean strict = true;

  private LicenceLedger watching(Handle handle) {
    LicenceLedger ledger = plugin.get();
    ledger.watch(handle);
    return ledger;
  }

  private void assertOnlyStrictCheckFails(Runnable check, String advice) {
    assertThatThrownBy(check::run).hasStackTraceContaining(advice);
    strict = false;
    check.run();
  }

  @Nested
  class Filters extends PreFilterContract<LicenceLedger> {
    @Override
    protected LicenceLedger create(Handle handle) {
      return watching(handle);
    }

    @Override
    protected boolean usesStrictChecks() {
      return strict && super.usesStrictChecks();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label(LicenceLedger.LABEL, "cad") : pod;
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the contract's tests are what is tested
    void aCorrectLedgerAlsoPassesWithoutStrictChecks() {
      strict = false;
      addingAPodUndoesItsRemoval();
      aStateThatFollowedAnswersAsOneThatWasMadeAfterwards();
    }

    @Test
    void findsAnEmptyAddPod() {
      plugin = () -> new LicenceLedger() {
        @Override
        public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
          return Status.SUCCESS;
        }
      };
      assertOnlyStrictCheckFails(this::addingAPodUndoesItsRemoval, "addPod must undo removePod");
    }

    @Test
    void findsUnresolvableWhereAnEvictionHelps() {
      plugin = () -> new LicenceLedger() {
        @Override
        Status rejection() {
          return Status.unresolvable("no free licence");
        }
      };
      assertOnlyStrictCheckFails(this::noEvictionResolvesAnUnresolvableRejection, "return unschedulable");
    }

    @Test
    void findsAnEmptyTrialEnded() {
      plugin = () -> new LicenceLedger() {
        @Override
        public void trialEnded() {}
      };
      assertOnlyStrictCheckFails(this::aRemovalInATrialFreesWhatADeletionFrees, "discard its changes");
    }

    @Test
    void findsALedgerThatIgnoresRemovalsInTrials() {
      plugin = () -> new LicenceLedger() {
        @Override
        public void removedInTrial(PodInfo pod) {}
      };
      assertOnlyStrictCheckFails(this::aRemovalInATrialFreesWhatADeletionFrees, "implement TrialExtensions.removedInTrial");
    }

    @Test
    void findsALedgerThatIgnoresPlacementsInTrials() {
      plugin = () -> new LicenceLedger() {
        @Override
        public void placedInTrial(CycleState state, PodInfo pod) {}
      };
      assertOnlyStrictCheckFails(this::aPlacementInATrialTakesWhatAReservationTakes, "implement TrialExtensions.placedInTrial");
    }
  }

  @Nested
  class Nominations extends NominationContract<LicenceLedger> {
    @Override
    protected LicenceLedger create(Handle handle) {
      return watching(handle);
    }

    @Override
    protected boolean usesStrictChecks() {
      return strict && super.usesStrictChecks();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label(LicenceLedger.LABEL, "cad") : pod;
    }

    @Override
    protected Object holds(LicenceLedger ledger) {
      return Map.copyOf(ledger.holds);
    }

    @Test
    void findsARemovalThatClearsAllHolds() {
      plugin = () -> new LicenceLedger() {
        @Override
        public void removeNomination(PodInfo pod, String node, NominationLoss reason) {
          holds.clear();
        }
      };
      assertOnlyStrictCheckFails(this::withdrawingOnePodKeepsTheHoldOfAnother, "by pod UID");
    }

    @Test
    void findsHoldsKeyedByNode() {
      plugin = () -> new LicenceLedger() {
        @Override
        String holdKey(PodInfo pod, String node) {
          return node;
        }
      };
      assertOnlyStrictCheckFails(this::withdrawingOnePodKeepsTheHoldOfAnother, "by pod UID");
    }

    @Test
    void findsAHoldThatBlocksItsOwnPod() {
      plugin = () -> new LicenceLedger() {
        @Override
        boolean countsAgainst(String holder, PodInfo pod) {
          return true;
        }
      };
      assertOnlyStrictCheckFails(this::aHoldDoesNotBlockItsOwnPod, "own hold");
    }

    @Test
    void findsAHoldThatOnlyComparesPriorities() {
      plugin = () -> new LicenceLedger() {
        @Override
        boolean countsAgainst(String holder, PodInfo pod) {
          return super.countsAgainst(holder, pod) && priorities.getOrDefault(holder, 0) >= pod.priority();
        }
      };
      assertOnlyStrictCheckFails(this::theHoldOfAReclaimKeepsAHigherPriorityOut, "isHeldAgainst");
    }

    @Test
    void findsAHoldThatIsLostInARestart() {
      plugin = () -> new LicenceLedger() {
        @Override
        public Object prepareNomination(CycleState state, PodInfo pod, String node, List<PodInfo> victims) {
          return node;
        }

        @Override
        public void addNomination(PodInfo pod, String node, @Nullable Object data) {
          if (data != null) {
            super.addNomination(pod, node, data);
          }
        }
      };
      assertOnlyStrictCheckFails(this::aNominationWithoutDataStillHolds, "lost in a restart");
    }
  }
}
