package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.framework.podgroup.PodGroupSource.Resolution;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.testkit.FakeHandle;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The contract of a source of pod groups. Each group forms a well-formed tree with its subgroups, all members get the same tree, and the
 * source reports each change of an object that changes a pod's group. Override {@link #shapePod} and {@link #otherObjects} so that at
 * least one of the random pods belongs to a group.
 */
public abstract class PodGroupSourceContract<P extends PodGroupSource> extends PluginContract<P> {
  private static final int PODS_PER_CASE = 6;

  /** For the subclasses, which are test classes. */
  protected PodGroupSourceContract() {}

  @Test
  void membersAgreeOnAWellFormedTree() {
    onEachCaseExpectingSome("is in a pod group", bench -> {
      Map<String, PodGroupInfo> trees = new HashMap<>();
      for (PodInfo pod : pods(bench)) {
        Resolution answer = resolve(bench.plugin(), pod);
        if (answer instanceof Resolution.Blocked blocked) {
          assertThat(blocked.reason()).withFailMessage("resolve must give a reason for users when it blocks a pod").isNotBlank();
        } else if (answer instanceof Resolution.Member member) {
          assertThat(member.root().tree().filter(node -> node.children().isEmpty())).as("a pod belongs to a leaf of its root")
              .contains(member.leaf());
          assertThat(member.root().tree().map(PodGroupInfo::toString)).as("kind and name identify a node").doesNotHaveDuplicates();
          assertThat(member.root()).as("all members of a group must get the same tree")
              .isEqualTo(trees.computeIfAbsent(member.root().toString(), name -> member.root()));
        }
      }
      return !trees.isEmpty();
    });
  }

  @Test
  void theGroupKeyDependsOnThePodAlone() {
    onEachCase(bench -> {
      P withoutObjects = create(new FakeHandle());
      pods(bench)
          .forEach(pod -> assertThat(bench.plugin().groupKeyOf(pod)).as("groupKeyOf must not depend on other objects; read them in resolve")
              .isEqualTo(withoutObjects.groupKeyOf(pod)));
    });
  }

  @Test
  void eachChangeOfAGroupIsReported() {
    onEachCase(bench -> {
      List<PodInfo> pods = pods(bench);
      for (HasMetadata version : otherObjects(bench.random())) {
        Runnable replace = () -> Wakeups.replaceObjects(bench, List.of(version));
        for (Runnable change : List.of(replace, () -> bench.handle().objects(Wakeups.kindOf(version)).delete(version), replace)) {
          change.run();
          bench.handle().time().run();
          pods.forEach(pod -> assertIsCurrent(bench, pod));
        }
      }
    });
  }

  private void assertIsCurrent(Bench<P> bench, PodInfo pod) {
    var index = (PodGroupIndex) bench.handle().podGroups();
    PodGroupState known = index.of(pod);
    Resolution answer = resolve(bench.plugin(), pod);
    Object expected = answer instanceof Resolution.Member member ? member.root() : answer;
    String held = index.whyHeld(pod);
    assertThat(known != null ? known.root() : held != null ? new Resolution.Blocked(held) : Resolution.NONE)
        .as("the scheduler keeps the old group of pod %s; call handle.podGroups().changed(name(), key) when an object changes", pod.key())
        .isEqualTo(expected);
  }

  private static Resolution resolve(PodGroupSource source, PodInfo pod) {
    Resolution answer = source.groupKeyOf(pod) == null ? Resolution.NONE : source.resolve(pod);
    assertThat(answer).withFailMessage("resolve returned null; return Resolution.NONE for a pod without a group").isNotNull();
    return answer;
  }

  /** Returns pending pods that the handle's groups have resolved. */
  private static List<PodInfo> pods(Bench<?> bench) {
    List<PodInfo> pods = IntStream.range(0, PODS_PER_CASE)
        .mapToObj(i -> bench.handle().lend(bench.objects().pod("member-" + i).info(bench.handle().effectiveRequests()))).toList();
    pods.forEach(pod -> Wakeups.fillInformers(bench, pod));
    return pods;
  }
}
