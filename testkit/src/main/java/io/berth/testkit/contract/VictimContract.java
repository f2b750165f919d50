package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.VictimExtensions;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.Fixtures;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The contract of a plugin with {@link VictimExtensions}, whose resource is released some time after its pod. The plugin reports the resource
 * until then, also after a restart, and no longer. The victim is named {@code victim}, and runs on the node {@code n0}.
 * With {@linkplain #usesStrictChecks strict checks}, the plugin must not report the resource of a later pod, even one of the same name.
 *
 * @param <P> the plugin's class
 */
public abstract class VictimContract<P extends VictimExtensions> extends PluginContract<P> {

  /** For the subclasses, which are test classes. */
  protected VictimContract() {}

  /** Gives a pod on a node its resource, as the cluster would show it: for example, adds its lease to {@link FakeHandle#objects}. */
  protected abstract void allocate(FakeHandle handle, PodInfo pod);

  /** Releases what {@link #allocate} has given a pod that is now gone, as your controller would. */
  protected abstract void release(FakeHandle handle, PodInfo pod);

  /** Returns whether {@code departedPods} must find a victim of an earlier scheduler. Return false if your objects do not name their pod. */
  protected boolean findsDepartedPods() {
    return true;
  }

  @Test
  void aPodWithoutTheResourceHasNothingToRelease() {
    onEachCase(bench -> askAboutUnknownVictim(bench.plugin(), bench));
  }

  static void askAboutUnknownVictim(VictimExtensions plugin, Bench<?> bench) {
    PodInfo other = Fixtures.pod("unrelated").on(Attempt.NODE).info(bench.handle().effectiveRequests());
    assertThat(plugin.departedPods(Set.of(Attempt.NODE))).as("departedPods must return a list").isNotNull();
    assertThat(plugin.unreleased(other)).as("unreleased is called for every victim; return nothing for one without your resource")
        .isEmpty();
    assertThat(plugin.podEligibleToPreempt(randomPod(bench), "")).as("the answer for a pod without a nomination").isNotNull();
  }

  @Test
  void aResourceIsReportedUntilItIsReleased() {
    onEachCase(bench -> {
      P plugin = bench.plugin();
      PodInfo preemptor = randomPod(bench);
      PreemptionEligibility before = plugin.podEligibleToPreempt(preemptor, Attempt.NODE);
      Attempt victim = startVictim(bench);
      plugin.assumeVictim(victim.assumed);
      plugin.assumeVictim(victim.assumed); // as for a second preemptor
      victim.delete();
      assertThat(plugin.unreleased(victim.assumed)).as("unreleased must name the resource of a pod that is gone").isNotEmpty();

      release(bench.handle(), victim.assumed);
      bench.handle().time().run();
      assertThat(plugin.unreleased(victim.assumed)).as("unreleased must be empty after the release").isEmpty();
      assertThat(departed(bench, Attempt.NODE)).as("departedPods after the release").doesNotContain(victim.assumed.uid());
      assertThat(plugin.podEligibleToPreempt(preemptor, Attempt.NODE)).as("podEligibleToPreempt after the release").isEqualTo(before);
    });
  }

  @Test
  void aRunningPodHasNotDeparted() {
    onEachCase(bench -> {
      String uid = startVictim(bench).assumed.uid();
      assertThat(departed(bench, Attempt.NODE)).as("departedPods must leave out a pod that still runs").doesNotContain(uid);
    });
  }

  @Test
  void aVictimOfAnEarlierSchedulerIsFoundOnItsNode() {
    onEachCase(unstarted -> allocate(unstarted.handle(), victim(unstarted).withNodeName(Attempt.NODE)), bench -> {
      String uid = victim(bench).uid();
      bench.handle().time().run();
      List<PodInfo> found = bench.plugin().departedPods(Set.of(Attempt.NODE)).stream().filter(pod -> pod.uid().equals(uid)).toList();
      if (findsDepartedPods()) {
        assertThat(found).as("departedPods must find the pod of an unreleased resource; or override findsDepartedPods").isNotEmpty();
      }
      for (PodInfo standIn : found) {
        assertThat(standIn.nodeName()).as("the node of a stand-in").isEqualTo(Attempt.NODE);
        bench.plugin().assumeVictim(standIn);
        assertThat(bench.plugin().unreleased(standIn)).as("unreleased must work for a stand-in of departedPods").isNotEmpty();
      }
      assertThat(departed(bench, "elsewhere")).as("departedPods of another node").doesNotContain(uid);
    });
  }

  @Test
  void theResourceOfAnotherPodIsNotReportedForAVictim() {
    onEachStrictCase(bench -> assertThat(unreleasedOnceFollowedBy(bench, "successor"))
        .as("unreleased must name only the victim's own resources, or a winner waits for as long as another pod runs").isEmpty());
  }

  @Test
  void theResourceOfALaterPodOfTheSameNameIsNotReportedForAVictim() {
    onEachStrictCase(bench -> assertThat(unreleasedOnceFollowedBy(bench, "victim"))
        .as("unreleased must go by the victim's UID, because a StatefulSet gives the replacement the same name").isEmpty());
  }

  /** The next pod gets its resource only after the victim's is released, since a node may have only one. */
  private List<String> unreleasedOnceFollowedBy(Bench<P> bench, String name) {
    Attempt victim = startVictim(bench);
    bench.plugin().assumeVictim(victim.assumed);
    victim.delete();
    release(bench.handle(), victim.assumed);
    bench.handle().time().run();
    Pod next = new PodBuilder(bench.objects().pod(name).obj()).editMetadata().withUid(victim.assumed.uid() + "-next").endMetadata().build();
    start(bench, PodInfo.of(next, bench.handle().effectiveRequests()));
    return bench.plugin().unreleased(victim.assumed);
  }

  private static PodInfo victim(Bench<?> bench) {
    return bench.objects().pod("victim").info(bench.handle().effectiveRequests());
  }

  private Attempt startVictim(Bench<P> bench) {
    return start(bench, victim(bench));
  }

  private Attempt start(Bench<P> bench, PodInfo pod) {
    var running = new Attempt(bench, pod);
    Wakeups.addIfAbsent(bench.handle().objects(ResourceKind.PODS), pod.pod());
    running.showBound();
    allocate(bench.handle(), running.assumed);
    bench.handle().time().run();
    return running;
  }

  private List<String> departed(Bench<P> bench, String node) {
    return bench.plugin().departedPods(Set.of(node)).stream().map(PodInfo::uid).toList();
  }
}
