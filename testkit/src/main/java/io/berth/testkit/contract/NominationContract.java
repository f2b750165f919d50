package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.berth.framework.CycleState;
import io.berth.framework.NominationExtensions;
import io.berth.framework.PermitPlugin;
import io.berth.framework.VictimExtensions;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeHandle;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * The contract of a plugin with {@link NominationExtensions}: what it holds for a nominated pod is released when the nomination ends, for
 * whichever reason. Until then, it is held against the pods that {@code handle.room().isHeldAgainst} names. The pod is named {@code p},
 * and is nominated to the nodes {@code n0} and {@code n1}.
 *
 * <p>The kit checks whom a hold keeps out only if the plugin admits fewer than 16 pods on a node, and is no {@link PermitPlugin}. It does
 * not find a hold that is missing on other nodes; test that in a scenario.
 */
public abstract class NominationContract<P extends NominationExtensions> extends PluginContract<P> {
  private static final String OTHER_NODE = "n1";
  private static final int MAX_RIVALS = 16;

  /** For the subclasses, which are test classes. */
  protected NominationContract() {}

  /** Returns a copy of what the plugin holds for nominated pods now, without what it has reserved. Copies are compared by equals. */
  protected abstract Object holds(P plugin);

  /** Returns whether the strict checks expect a hold after a restart. Return false if a hold cannot be computed without its victims. */
  protected boolean restoresHoldsAfterRestart() {
    return true;
  }

  @Test
  void preparingHoldsNothing() {
    leavesNoHold("prepareNomination must hold nothing, since no nomination may follow", pod -> pod.onlyPrepare(Attempt.NODE));
  }

  @Test
  void aWithdrawnNominationIsReleased() {
    onEachCaseExpectingSome("had anything held for it", bench -> {
      var pod = new Nominee(bench, randomPod(bench));
      if (!pod.reachesPostFilter()) {
        return false;
      }
      Object before = holds(bench.plugin());
      pod.nominate(Attempt.NODE);
      boolean held = !holds(bench.plugin()).equals(before);
      pod.withdraw();
      assertThat(holds(bench.plugin())).as("a hold has leaked: release it for the reason CLEARED").isEqualTo(before);
      return held;
    });
  }

  @Test
  void aSecondNominationToTheSameNodeReplacesTheFirst() {
    leavesNoHold("addNomination may come twice before one removal; replace the earlier hold", pod -> {
      pod.nominate(Attempt.NODE);
      pod.nominate(Attempt.NODE);
      pod.withdraw();
    });
  }

  @Test
  void aNominationToAnotherNodeReleasesTheFirst() {
    leavesNoHold("release the earlier node's for the reason REPLACED", pod -> {
      pod.nominate(OTHER_NODE);
      pod.nominate(Attempt.NODE);
      pod.withdraw();
    });
  }

  @Test
  void bindingReleasesTheHoldOnAnyNode() {
    for (String node : List.of(Attempt.NODE, OTHER_NODE)) {
      leavesNoHold("release it for the reason BOUND, also if the pod gets another node", pod -> {
        pod.nominate(node);
        pod.bind();
      });
    }
  }

  @Test
  void deletingThePodReleasesTheHold() {
    leavesNoHold("release it for the reason DELETED, when the pod is no longer listed", pod -> {
      pod.nominate(Attempt.NODE);
      pod.delete();
    });
  }

  @Test
  void aNominationFromTheStatusAfterARestartHasNoDataAndIsReleased() {
    record Restart(Nominee pod, Object before) {}

    Deque<Restart> restarts = new ArrayDeque<>();
    onEachCase(unstarted -> {
      FakeHandle handle = unstarted.handle();
      PodInfo listed = unstarted.objects().pod("p").nominatedNodeName(Attempt.NODE).info(handle.effectiveRequests());
      Object before = holds(unstarted.plugin());
      var pod = new Nominee(unstarted, handle.lend(listed));
      assertThatCode(pod::restore).as("after a restart, addNomination gets null as its data, before start()").doesNotThrowAnyException();
      restarts.add(new Restart(pod, before));
    }, bench -> {
      Restart restart = restarts.remove();
      bench.handle().time().run();
      restart.pod.withdraw();
      assertThat(holds(bench.plugin())).as("a hold has leaked: release one that was added without data too").isEqualTo(restart.before);
    });
  }

  @Test
  void withdrawingOnePodKeepsTheHoldOfAnother() {
    onEachStrictCase(bench -> {
      PodInfo pod = randomPod(bench);
      var first = new Nominee(bench, pod);
      var second = new Nominee(bench, twin(pod, bench));
      if (!first.reachesPostFilter()) {
        return;
      }
      first.nominate(Attempt.NODE);
      Object ofFirst = holds(bench.plugin());
      if (second.reachesPostFilter()) {
        second.nominate(Attempt.NODE, List.of());
        second.withdraw();
        assertThat(holds(bench.plugin())).as("two pods may be nominated to one node; add and remove holds by pod UID").isEqualTo(ofFirst);
      }
    });
  }

  @Test
  void aHoldDoesNotBlockItsOwnPod() {
    onEachStrictCase(bench -> {
      PodInfo pod = randomPod(bench);
      var nominee = new Nominee(bench, pod);
      if (Wakeups.makeJustEnoughRoom(bench, pod)) {
        nominee.nominate(Attempt.NODE, List.of());
        assertThat(Attempt.fits(bench, new CycleState(), pod, Attempt.NODE))
            .withFailMessage("the pod fitted until it was nominated; do not count a pod's own hold against it")
            .isTrue();
      }
    });
  }

  @Test
  void aNominationWithoutDataStillHolds() {
    onEachStrictCase(bench -> {
      var pod = new Nominee(bench, bench.objects().pod("p").nominatedNodeName(Attempt.NODE).info(bench.handle().effectiveRequests()));
      if (!restoresHoldsAfterRestart() || !pod.reachesPostFilter()) {
        return;
      }
      Object before = holds(bench.plugin());
      pod.restore();
      bench.handle().time().run();
      if (holds(bench.plugin()).equals(before)) {
        pod.nominate(Attempt.NODE);
        assertThat(holds(bench.plugin()))
            .withFailMessage("a hold is lost in a restart; add it also if the data is null, or override restoresHoldsAfterRestart")
            .isEqualTo(before);
      }
    });
  }

  /** Lower priorities fill the node until one is refused. The pod preempts another of them, whose room the refused one must not get. */
  @Test
  void aHoldKeepsALowerPriorityOut() {
    onEachStrictCase(bench -> {
      PodInfo pod = randomPod(bench);
      boolean mayRefuseLater = bench.plugin() instanceof PermitPlugin;
      List<Attempt> rivals = !mayRefuseLater && Wakeups.makeJustEnoughRoom(bench, pod) ? fillNode(bench, pod) : List.of();
      var nominee = new Nominee(bench, pod);
      if (rivals.size() < 2 || !nominee.reachesPostFilter()) {
        return;
      }
      Attempt victim = rivals.get(0);
      Object before = holds(bench.plugin());
      nominee.nominate(Attempt.NODE, List.of(victim.assumed));
      victim.unreserve();
      victim.delete();
      if (!holds(bench.plugin()).equals(before)) {
        assertThat(new Attempt(bench, rivals.get(rivals.size() - 1).pending).scheduleBesideNominatedPods())
            .withFailMessage("a pod of lower priority took what is held for a nominated pod; count the hold in PreFilter, addPod or Filter")
            .isFalse();
      }
    });
  }

  /**
   * The pod wins a reclaim when just enough is free for one. If the hold then keeps a lower priority from another node, the resource is one
   * that nodes share, and the scheduler cannot protect it there.
   */
  @Test
  void theHoldOfAReclaimKeepsAHigherPriorityOut() {
    onEachStrictCase(bench -> {
      PodInfo pod = randomPod(bench);
      boolean applies = bench.cache().snapshot().node(OTHER_NODE) != null && !(bench.plugin() instanceof PermitPlugin);
      List<Attempt> rivals = applies && Wakeups.makeJustEnoughRoom(bench, pod) ? fillNode(bench, pod) : List.of();
      var nominee = new Nominee(bench, pod);
      if (rivals.size() < 2 || !nominee.reachesPostFilter()) {
        return;
      }
      rivals.get(0).unreserve();
      rivals.get(0).delete();
      var lower = new Attempt(bench, rivals.getLast().pending);
      var higher = new Attempt(bench, rival(bench, pod, "higher", pod.priority() + 1));
      if (higher.pending.isSystemCritical() || !lower.isAcceptedOn(OTHER_NODE)) {
        return;
      }
      nominee.whileWinningReclaim(Attempt.NODE, () -> assertThat(!lower.isAcceptedOn(OTHER_NODE) && higher.isAcceptedOn(OTHER_NODE))
          .withFailMessage("a pod of higher priority took what is held for the winner of a reclaim, whose victims were evicted in vain; "
              + "ask handle.room().isHeldAgainst(nominated, pod) instead of comparing priorities")
          .isFalse());
    });
  }

  private static PodInfo rival(Bench<?> bench, PodInfo pod, String name, int priority) {
    Pod rival = pod.pod().edit().editMetadata().withName(name).withUid(name).endMetadata()
        .editSpec().withPriority(priority).endSpec().build();
    return PodInfo.of(rival, bench.handle().effectiveRequests());
  }

  /** Returns the attempts of pods like this one but of lower priority, of which only the last has failed. Empty if none fails. */
  private static List<Attempt> fillNode(Bench<?> bench, PodInfo pod) {
    List<Attempt> attempts = new ArrayList<>();
    for (int i = 0; i < MAX_RIVALS; i++) {
      attempts.add(new Attempt(bench, rival(bench, pod, "rival-" + i, pod.priority() - 1)));
      if (!attempts.get(i).scheduleBesideNominatedPods()) {
        return Collections.unmodifiableList(attempts);
      }
    }
    return List.of();
  }

  @Test
  void questionsAboutAnyVictimAreAnswered() {
    onEachStrictCase(bench -> {
      if (bench.plugin() instanceof VictimExtensions plugin) {
        VictimContract.askAboutUnknownVictim(plugin, bench);
      }
    });
  }

  private void leavesNoHold(String remedy, Consumer<Nominee> steps) {
    onEachCaseExpectingSome("passed PreFilter in a cluster of two nodes", bench -> {
      var pod = new Nominee(bench, randomPod(bench));
      if (bench.cache().snapshot().node(OTHER_NODE) == null || !pod.reachesPostFilter()) {
        return false;
      }
      Object before = holds(bench.plugin());
      steps.accept(pod);
      assertThat(holds(bench.plugin())).as("a hold has leaked: %s", remedy).isEqualTo(before);
      return true;
    });
  }
}
