package io.berth.scheduler.internal.queue;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.GroupSortPlugin;
import io.berth.framework.NodeChanges;
import io.berth.framework.NominationLoss;
import io.berth.framework.QueuedPodInfo;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeTimers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gangs")
final class GroupedQueueTest {
  private final FakeTimers time = new FakeTimers();
  private final Groups plugin = new Groups();
  private final SchedulingQueue queue = new SchedulingQueue(
      QueueSettings.builder().order(plugin).timers(time).executor(time).nominator(new Nominator(pod -> true, new NodeChanges())).build());

  private static final class Groups implements GroupSortPlugin<Integer> {
    final Map<String, List<String>> paths = new HashMap<>();
    final Map<String, Integer> keys = new HashMap<>();
    final List<String> choices = new ArrayList<>();
    int podComparisons;

    @Override
    public String name() {
      return "Groups";
    }

    @Override
    public boolean less(QueuedPodInfo a, QueuedPodInfo b) {
      podComparisons++;
      return a.pod().priority() > b.pod().priority();
    }

    @Override
    public List<String> groupPath(PodInfo pod) {
      return requireNonNull(paths.get(pod.name()));
    }

    @Override
    public Integer groupKey(String group, PodInfo next) {
      return requireNonNull(keys.get(group));
    }

    @Override
    public int compareGroups(Integer a, Integer b) {
      return a.compareTo(b);
    }

    @Override
    public void groupChosen(PodInfo pod, Integer chosen, Integer runnerUp) {
      choices.add(pod.name() + " " + chosen + "<" + runnerUp);
    }
  }

  private PodInfo add(String name, int priority, String... path) {
    PodInfo pod = QueueHarness.pod(name, priority);
    plugin.paths.put(name, List.of(path));
    queue.add(pod);
    return pod;
  }

  private List<String> popAll() {
    assertThat(queue.view().violations()).isEmpty();
    return Stream.generate(queue::pop).takeWhile(Objects::nonNull).map(pod -> pod.pod().name()).toList();
  }

  @Test
  void groupsAreOrderedLevelByLevelAndPodsWithinThem() {
    plugin.keys.putAll(Map.of("a", 1, "b", 2, "a1", 9, "a2", 8));
    add("urgent", 99, "b");
    add("late", 50, "a", "a1");
    add("low", 1, "a", "a2");
    add("high", 2, "a", "a2");
    add("ungrouped", 0);
    assertThat(popAll()).containsExactly("ungrouped", "high", "low", "late", "urgent");
    assertThat(plugin.choices).containsExactly("high 1<2", "high 8<9", "low 1<2", "low 8<9", "late 1<2");
  }

  @Test
  void aChangedKeyMovesTheGroupWithoutComparingItsPods() {
    plugin.keys.putAll(Map.of("a", 1, "b", 2));
    IntStream.range(0, 100).forEach(i -> add("a" + i, i, "a"));
    add("b0", 0, "b");
    assertThat(queue.view().entries().get(0).pod().name()).isEqualTo("a99");
    plugin.podComparisons = 0;
    plugin.keys.put("a", 3);
    queue.groupChanged("a");
    assertThat(requireNonNull(queue.pop()).pod().name()).isEqualTo("b0");
    assertThat(plugin.podComparisons).isZero();
  }

  @Test
  void podsMoveBetweenGroupsAndLeaveThem() {
    plugin.keys.putAll(Map.of("a", 1, "b", 2, "c", 3));
    PodInfo moved = add("moved", 0, "a");
    add("stays", 0, "b");
    queue.delete(add("deleted", 0, "a"), NominationLoss.DELETED);
    plugin.paths.put("moved", List.of("c", "a"));
    queue.keysChanged(List.of(moved.uid()));
    assertThat(popAll()).containsExactly("stays", "moved");
  }

  @Test
  void aWokenPodInBackoffKeepsTheTurnOfItsGroup() {
    plugin.keys.putAll(Map.of("a", 1, "b", 2));
    PodInfo retried = add("retried", 0, "a");
    queue.addUnschedulableIfNotPresent(requireNonNull(queue.pop()), retried, Rejection.by(List.of("Fit")));
    queue.moveAllToActiveOrBackoffQueue(QueueEvents.UNSCHEDULABLE_TIMEOUT, null, null, null);
    add("fresh", 0, "b");
    assertThat(queue.view().count(QueuePlace.BACKOFF)).isOne();
    assertThat(popAll()).containsExactly("retried", "fresh");
  }

  @Test
  void groupsTakeTurnsAndNoPodIsLostWhenThePluginThrows() {
    add("a0", 0, "a");
    add("a1", 0, "a");
    add("b0", 0, "b");
    queue.add(QueueHarness.pod("pathless"));
    assertThat(popAll()).containsExactly("pathless", "a0", "b0", "a1");
  }

  @Test
  void aQueueThatIsNeverPoppedKeepsNoEmptyGroup() {
    var standby = new GroupedQueue<>(plugin, (a, b) -> Long.compare(a.sequence, b.sequence));
    plugin.paths.putAll(Map.of("gone", List.of("east", "a"), "waiting", List.of("west", "b")));
    var gone = new QueuedPod(QueueHarness.pod("gone", 0), time.now());
    standby.add(gone);
    standby.add(new QueuedPod(QueueHarness.pod("waiting", 0), time.now()));

    standby.remove(gone);

    assertThat(standby.groups().map(group -> group.name)).containsExactlyInAnyOrder("", "west", "b");
  }
}
