package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.NodeChanges;
import io.berth.framework.NodeOnly;
import io.berth.framework.Plugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.planning.TrialExtensions;
import io.berth.testkit.contract.PluginContract.Bench;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * What holds for a Filter plugin: it answers success or a rejection with a reason, the same each time it is asked, whatever it was asked
 * before, and changes nothing. Where it says that two questions depend on the same, it gives the same answer to both.
 */
public abstract class FilterContract<P extends FilterPlugin> extends PluginContract<P> {
  private static final int PODS_A_CASE = 5;
  private static final Set<Code> ANSWERS =
      EnumSet.of(Code.SUCCESS, Code.UNSCHEDULABLE, Code.UNSCHEDULABLE_AND_UNRESOLVABLE, Code.ERROR);

  /** For the subclasses, which are test classes. */
  protected FilterContract() {}

  /** The answers of one cycle, node by node; those of a cycle that ended before Filter are all the same. */
  protected static List<Status> filterAll(FilterPlugin plugin, CycleState state, PodInfo pod, List<NodeInfo> nodes) {
    List<Status> statuses = new ArrayList<>();
    for (NodeInfo node : nodes) {
      statuses.add(plugin.filter(state, pod, node));
    }
    return statuses;
  }

  /** Runs PreFilter if the plugin has it; whether Filter is to be run. */
  protected static boolean preFilter(FilterPlugin plugin, CycleState state, PodInfo pod, Snapshot snapshot) {
    if (!(plugin instanceof PreFilterPlugin preFilter)) {
      return true;
    }
    PreFilterDecision decision = preFilter.preFilter(state, pod, snapshot);
    return decision instanceof PreFilterDecision.AllNodes || decision instanceof PreFilterDecision.Only;
  }

  @Test
  void answersSuccessOrARejectionWithAReason() {
    onEachCase(
        bench -> {
          CycleState state = new CycleState();
          PodInfo pod = randomPod(bench);
          if (preFilter(bench.plugin(), state, pod, bench.cache().lastSnapshot())) {
            for (NodeInfo node : bench.cache().list()) {
              Status status = bench.plugin().filter(state, pod, node);
              assertThat(status.code()).isIn(ANSWERS);
              assertThat(status.isSuccess() || !status.message().isBlank()).as("a reason for %s", status).isTrue();
            }
          }
        });
  }

  @Test
  void answersTheSameEachTimeAndInAnyOrder() {
    onEachCase(
        bench -> {
          CycleState state = new CycleState();
          PodInfo pod = randomPod(bench);
          List<NodeInfo> nodes = bench.cache().list();
          if (preFilter(bench.plugin(), state, pod, bench.cache().lastSnapshot())) {
            List<Status> first = filterAll(bench.plugin(), state, pod, nodes);
            for (int i = nodes.size() - 1; i >= 0; i--) {
              assertThat(bench.plugin().filter(state, pod, nodes.get(i))).isEqualTo(first.get(i));
            }
          }
        });
  }

  @Test
  void leavesPodsAndNodesAsTheyWere() {
    onEachCase(
        bench -> {
          PodInfo pod = randomPod(bench);
          Pod podBefore = new PodBuilder(pod.pod()).build();
          List<Node> nodesBefore = bench.cache().list().stream().map(node -> new NodeBuilder(node.node()).build()).toList();
          CycleState state = new CycleState();
          if (preFilter(bench.plugin(), state, pod, bench.cache().lastSnapshot())) {
            filterAll(bench.plugin(), state, pod, bench.cache().list());
          }
          assertThat(pod.pod()).isEqualTo(podBefore);
          assertThat(bench.cache().list()).extracting(NodeInfo::node).isEqualTo(nodesBefore);
        });
  }

  @Test
  void whereItsSignaturesAreEqualSoAreItsAnswers() {
    onEachCase(
        bench -> {
          Map<Asked, Status> answers = new HashMap<>();
          bench.handle().nodeChanges().addListener(new Forgetting(answers));
          for (int i = 0; i < PODS_A_CASE; i++) {
            PodInfo pod = bench.objects().pod("p" + i).info();
            compare(bench, pod, answers);
            bench.cache().list().stream().findAny().ifPresent(node -> bench.cache().put(bench.objects().pod("new").on(node.name()).info()));
            bench.cache().snapshot();
            compare(bench, twin(pod, bench), answers);
            PodInfo shaped = randomPod(bench);
            compare(bench, shaped, answers);
            Wakeups.replaceObjects(bench, otherObjects(bench.random()));
            compare(bench, shaped, answers);
          }
          PodInfo last = randomPod(bench);
          compare(bench, last, answers);
          awaitPeriodicTask(bench);
          compare(bench, last, answers);
        });
  }

  @Test
  void noEvictionResolvesAnUnresolvableRejection() {
    onEachStrictCase(bench -> {
      CycleState state = new CycleState();
      PodInfo pod = randomPod(bench);
      if (!preFilter(bench.plugin(), state, pod, bench.cache().snapshot())) {
        return;
      }
      for (NodeInfo node : bench.cache().list()) {
        if (bench.plugin().filter(state, pod, node).code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE) {
          assertThat(filterEmptied(bench.plugin(), state.copy(), pod, node).isSuccess())
              .withFailMessage("evictions on %s would help, but preemption skips it; return unschedulable, not unresolvable", node.name())
              .isFalse();
        }
      }
    });
  }

  @Test
  void aRemovalInATrialFreesWhatADeletionFrees() {
    onEachStrictCase(bench -> {
      PodInfo pod = randomPod(bench);
      for (NodeInfo node : bench.cache().list()) {
        List<String> inTrial = feasibleNodesInTrial(bench, pod, trial -> node.pods().forEach(trial::remove));
        node.pods().forEach(placed -> Wakeups.deletePlacedPod(bench, placed));
        assertThat(feasibleNodes(bench, pod))
            .as("the plugin counts pods that a trial has removed; implement TrialExtensions.removedInTrial, or use handle.usage")
            .isSubsetOf(inTrial);
      }
    });
  }

  @Test
  void aPlacementInATrialTakesWhatAReservationTakes() {
    onEachStrictCase(bench -> {
      PodInfo first = randomPod(bench);
      PodInfo second = twin(first, bench);
      if (!Wakeups.makeJustEnoughRoom(bench, first)) {
        return;
      }
      List<String> inTrial = feasibleNodesInTrial(bench, second, trial -> trial.place(first, Attempt.NODE));
      if (new Attempt(bench, first).schedule()) {
        assertThat(inTrial)
            .as("the plugin misses a pod that a trial has placed; implement TrialExtensions.placedInTrial, or use handle.usage")
            .isSubsetOf(feasibleNodes(bench, second));
      }
    });
  }

  /** The records of a trial may show only later, when the pods that it has removed have really ended. */
  @Test
  void anEndedTrialChangesNoLaterAnswer() {
    onEachStrictCase(bench -> {
      long seed = bench.random().nextLong();
      assertThat(feasibleNodesWhilePodsEnd(seed, true))
          .as("the feasible nodes while pods end after a trial; discard all of its changes in trialEnded")
          .isEqualTo(feasibleNodesWhilePodsEnd(seed, false));
    });
  }

  /** Returns a random pod's feasible nodes after the pods of each node have ended, and again after the report of that. */
  private List<List<String>> feasibleNodesWhilePodsEnd(long seed, boolean afterTrial) {
    List<List<String>> answers = new ArrayList<>();
    checkAndClose(bench(new SplittableRandom(seed)), bench -> {
      PodInfo pod = randomPod(bench);
      List<NodeInfo> nodes = bench.cache().list();
      if (afterTrial) {
        bench.handle().planning().trial(trial -> {
          nodes.forEach(node -> node.pods().forEach(trial::remove));
          return trial.place(twin(pod, bench), Attempt.NODE);
        });
      }
      for (NodeInfo node : nodes) {
        node.pods().forEach(placed -> Wakeups.deleteUnreported(bench, placed));
        answers.add(feasibleNodes(bench, pod));
        ClusterObjects.of(bench.handle()).report();
        answers.add(feasibleNodes(bench, pod));
      }
    });
    return answers;
  }

  @Test
  void whatEndedPodsHaveYetToReleaseIsReportedAndCanBeFreedInASearch() {
    onEachStrictCase(bench -> {
      PodInfo pod = randomPod(bench);
      for (NodeInfo node : bench.cache().list()) {
        node.pods().forEach(placed -> Wakeups.deleteUnreported(bench, placed));
        boolean fitted = feasibleNodes(bench, pod).contains(node.name());
        List<PodInfo> unreleased = node.pods().stream().filter(ended -> !bench.handle().runner().unreleased(ended).isEmpty()).toList();
        boolean fitsInTrial = feasibleNodesInTrial(bench, pod, trial -> releaseInTrial(bench.plugin(), unreleased)).contains(node.name());
        boolean fitsInDryRun = fitsAfterRemovePod(bench, pod, node.name(), unreleased);
        ClusterObjects.of(bench.handle()).report();
        if (!fitted && feasibleNodes(bench, pod).contains(node.name())) {
          assertThat(unreleased).as("a preemptor would evict again before the release; implement VictimExtensions.unreleased").isNotEmpty();
          assertThat(fitsInTrial).as("a trial cannot free what an ended pod has left; free it in TrialExtensions.removedInTrial").isTrue();
          assertThat(fitsInDryRun).as("preemption cannot free what an ended pod has left; free it in removePod").isTrue();
        }
      }
    });
  }

  private static void releaseInTrial(FilterPlugin plugin, List<PodInfo> ended) {
    if (plugin instanceof TrialExtensions extensions) {
      ended.forEach(extensions::removedInTrial);
    }
  }

  private static boolean fitsAfterRemovePod(Bench<? extends FilterPlugin> bench, PodInfo pod, String nodeName, List<PodInfo> ended) {
    CycleState state = new CycleState();
    NodeInfo node = bench.cache().node(nodeName);
    if (!(bench.plugin() instanceof PreFilterPlugin plugin)) {
      return false;
    }
    // After a rejection in PreFilter, the state may be missing, so removePod cannot be tried.
    if (!preFilter(bench.plugin(), state, pod, bench.cache().snapshot())) {
      return true;
    }
    PreFilterExtensions extensions = plugin.preFilterExtensions();
    if (extensions != null) {
      ended.forEach(each -> extensions.removePod(state, pod, each, node));
    }
    return bench.plugin().filter(state, pod, node).isSuccess();
  }

  /** Returns the nodes that accept the pod after the steps of a trial, and checks that the trial's end undoes the steps. */
  private static List<String> feasibleNodesInTrial(Bench<?> bench, PodInfo pod, Consumer<Trial> steps) {
    List<String> before = feasibleNodes(bench, pod);
    List<String> inTrial = bench.handle().planning().trial(trial -> {
      steps.accept(trial);
      return feasibleNodes(bench, pod);
    });
    assertThat(feasibleNodes(bench, pod)).as("the feasible nodes after a trial; discard its changes in trialEnded").isEqualTo(before);
    return inTrial;
  }

  private static List<String> feasibleNodes(Bench<?> bench, PodInfo pod) {
    return bench.cache().list().stream().map(NodeInfo::name).filter(node -> Attempt.fits(bench, new CycleState(), pod, node)).toList();
  }

  /** What must have the same answer; nodes are compared by identity. */
  record Asked(Object signature, NodeInfo node, boolean emptied) {}

  record Forgetting(Map<Asked, ?> answers) implements NodeChanges.Listener {
    @Override
    public void changed(String node) {
      answers.keySet().removeIf(asked -> asked.node().name().equals(node));
    }

    @Override
    public void allChanged() {
      answers.clear();
    }
  }

  private static void compare(Bench<? extends FilterPlugin> bench, PodInfo pod, Map<Asked, Status> answers) {
    FilterPlugin plugin = bench.plugin();
    CycleState state = new CycleState();
    Object signature = preFilter(plugin, state, pod, bench.cache().lastSnapshot()) ? plugin.filterSignature(state, pod) : null;
    if (signature == null) {
      return;
    }
    for (NodeInfo node : bench.cache().list()) {
      compare(plugin, answers, new Asked(signature, node, false), plugin.filter(state, pod, node));
      compare(plugin, answers, new Asked(signature, node, true), filterEmptied(plugin, state.copy(), pod, node));
    }
  }

  private static void compare(FilterPlugin plugin, Map<Asked, Status> answers, Asked asked, Status answer) {
    Status before = answers.putIfAbsent(asked, answer);
    assertThat(before == null ? answer : before)
        .as("the earlier answer of %s to %s; %s", plugin.name(), asked, signatureAdvice(plugin, "filterSignature"))
        .isEqualTo(answer);
  }

  /** Returns the remedy for two different results that have equal signatures. */
  static String signatureAdvice(Plugin plugin, String method) {
    return (plugin instanceof NodeOnly ? "if it depends on the pod, replace NodeOnly with a " : "add what it depends on to ") + method
        + ", or call handle.nodeChanges()";
  }

  private static Status filterEmptied(FilterPlugin plugin, CycleState copy, PodInfo pod, NodeInfo node) {
    PreFilterExtensions extensions = plugin instanceof PreFilterPlugin preFilter ? preFilter.preFilterExtensions() : null;
    NodeInfo.Edit edit = node.edit();
    for (PodInfo there : node.pods()) {
      edit.remove(there);
      if (extensions != null) {
        extensions.removePod(copy, pod, there, edit.view());
      }
    }
    return plugin.filter(copy, pod, edit.view());
  }
}
