package io.berth.scheduler.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.FakeTimers;
import io.berth.testkit.SeededCases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupPodsPropertyTest {
  @Test
  void theFirstPodIsThatOfASortedListWhateverKeysChange() {
    SeededCases.of(50).check(random -> {
      Map<QueuedPod, Integer> keys = new HashMap<>();
      Comparator<QueuedPod> byKey = Comparator.comparing(keys::get);
      var pods = new GroupPods(byKey::compare);
      List<QueuedPod> model = new ArrayList<>();
      for (int step = 0; step < 100; step++) {
        int kind = random.nextInt(10);
        if (kind < 5 || model.isEmpty()) {
          var pod = new QueuedPod(QueueHarness.pod("p" + step), FakeTimers.START);
          pod.sequence = step;
          keys.put(pod, random.nextInt(3));
          pods.add(pod);
          model.add(pod);
        } else if (kind < 9) {
          pods.remove(model.remove(kind < 7 ? 0 : random.nextInt(model.size())));
        } else {
          List<QueuedPod> changed = model.stream().filter(pod -> random.nextBoolean()).toList();
          changed.forEach(pod -> keys.put(pod, random.nextInt(3)));
          pods.keysChanged(changed);
          changed.forEach(pods::remove);
          changed.forEach(pods::add);
        }
        model.sort(byKey.thenComparingLong(pod -> pod.sequence));
        assertThat(pods.peek()).isSameAs(model.isEmpty() ? null : model.get(0));
        assertThat(pods.sorted()).isEqualTo(model);
      }
    });
  }
}
