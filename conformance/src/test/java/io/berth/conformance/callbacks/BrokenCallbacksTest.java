package io.berth.conformance.callbacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.cluster.ResourceKind;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each of the {@link Callbacks} throws, and returns {@code null}, in a story with queues, gangs, devices, plans and a restart. */
@Tag("slow")
@Tag("queues")
final class BrokenCallbacksTest {
  /** These describe the plugin, and have no pod at hand. */
  private static final String WHILE_BUILDING = "Plugin\\..*|PluginFactory\\..*|.*\\.(eventsToRegister|preFilterExtensions"
      + "|reservesInPodGroupSearch|isRelevantForPodResize)";

  private static final String EVICTION_RULES =
      ".*\\.(mayPreempt|victimsOf|eligibleToPreempt|eligibleAsVictim|groupOf|rankOf|prepareNomination|addNominatedPod)";

  /** Listeners of services that all plugins share are named by their stacks, and a proxy is not the class of a plugin. */
  private static final String NAMED_BY_STACK = "(RoomListener|NodeChanges|DeviceHolds|PreemptionObserver|EffectiveRequests)\\..*";

  static List<Arguments> cases() throws IOException, ReflectiveOperationException {
    List<Arguments> cases = new ArrayList<>();
    for (Method method : Callbacks.all()) {
      cases.add(Arguments.of(Callbacks.nameOf(method), false, method));
      if (!method.getReturnType().isPrimitive()) {
        cases.add(Arguments.of(Callbacks.nameOf(method), true, method));
      }
    }
    return Sweep.share(cases);
  }

  @ParameterizedTest(name = "{0}, returns null: {1}")
  @MethodSource("cases")
  void aBrokenCallbackHarmsOnlyThePodAtHand(String callback, boolean returnsNull, Method method) {
    var code = new BrokenCode(method, returnsNull);
    var story = new TwinStory(code);
    boolean isMistake = !returnsNull || !method.getAnnotatedReturnType().isAnnotationPresent(Nullable.class);

    if (isMistake && callback.matches(WHILE_BUILDING)) {
      assertThatThrownBy(story::startScheduler, callback).matches(thrown -> returnsNull || thrown.equals(code.exception));
    } else if (callback.equals("LifecycleExtensions.start")) {
      assertThat(story.startScheduler().problem().orElseThrow()).contains("plugin Broken failed to start");
    } else {
      story.play();
      assertOthersAreUnharmed(story, callback);
      assertWaitingPodsNameThePlugin(story, callback);
      if (isMistake && callback.matches(EVICTION_RULES)) {
        assertThat(story.evicted).as(callback).noneMatch(name -> name.startsWith("odd"));
      }
      if (!returnsNull) {
        assertReported(story, callback);
      }
    }
    assertThat(code.wasReached()).as("%s is reached; a new callback needs a step in TwinStory", callback).isTrue();
  }

  private static void assertOthersAreUnharmed(TwinStory story, String callback) {
    for (String name : TwinStory.WINNERS) {
      Pod pod = story.cluster.pod("good-" + name);
      assertThat(pod.getStatus().getPhase()).as("%s: good-%s, %s", callback, name, messages(pod)).isEqualTo("Running");
    }
    assertThat(story.evicted).as(callback).filteredOn(name -> name.startsWith("good")).hasSize(3).contains("good-low", "good-guest");
    assertThat(story.cluster.list(ResourceKind.PODS)).as("%s: no kubelet refuses a pod", callback)
        .extracting(pod -> pod.getStatus().getPhase()).doesNotContain("Failed");
    assertThat(story.violations).as(callback).allMatch(text -> callback.equals("Runnable.run") && text.endsWith("out of order"));
  }

  private static void assertWaitingPodsNameThePlugin(TwinStory story, String callback) {
    for (String name : TwinStory.WINNERS) {
      Pod pod = story.cluster.pod("odd-" + name);
      if (pod.getSpec().getNodeName() == null && !waitsForAnotherOddPod(name, callback)) {
        assertThat(messages(pod)).as("%s: odd-%s", callback, name).contains(ownerOf(callback));
      }
    }
  }

  /**
   * Here the pod at hand is another one. A plan asks whether a running pod may move before it has any pod to make room for. And as upstream,
   * a pod whose binding fails keeps the device that PreBind has given it.
   */
  private static boolean waitsForAnotherOddPod(String name, String callback) {
    return (name.equals("large") && callback.matches(".*\\.(groupOf|refusalsToMove)"))
        || (name.equals("urgent") && callback.equals("BindPlugin.bind"));
  }

  /** A solver's failure ends its run, which says so. The broken observer is the one that would get the report. */
  private static void assertReported(TwinStory story, String callback) {
    if (callback.matches(NAMED_BY_STACK)) {
      assertThat(story.blamed).as(callback).isNotEmpty();
    } else if (!callback.matches("(Solver|SchedulingObserver)\\..*")) {
      assertThat(story.blamed).as(callback).contains(ownerOf(callback));
    }
  }

  /** Returns the plugin to which the story gives the callback. */
  private static String ownerOf(String callback) {
    return switch (callback.substring(0, callback.indexOf('.'))) {
      case "PreemptorEligibility", "VictimOrder" -> "DefaultPreemption";
      case "FairShareObserver" -> "FairShare";
      case "PlanObserver" -> "OPSche";
      default -> BrokenCode.PLUGIN;
    };
  }

  private static String messages(Pod pod) {
    return pod.getStatus().getConditions().stream().map(PodCondition::getMessage).toList().toString();
  }
}
