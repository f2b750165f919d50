package io.berth.queues.internal.backfill;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.state.StateFormat;
import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StatePart.Rank;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The loss of a gang with claims, in a state that other parts have nearly filled. */
@Tag("slow")
final class StoredLossTest {
  private static final Instant NOW = Instant.parse("2027-01-09T05:00:00Z");
  private static final int MEMBERS = 400;

  private final Random random = new Random(1);
  private final List<PodInfo> members = LostGangs.members(MEMBERS, NOW, random);
  private final StatePart.Content<StoredLoss> loss = LostGangs.lossOf(members, NOW);

  @Test
  void aLargeStateLacksOnlyTheUnreadAnnotationsOfSinglePods() {
    byte[] filling = new byte[600 * 1024];
    random.nextBytes(filling);
    var other = StatePart.of("other", String.class, Rank.ROOM).with(List.of(Base64.getEncoder().encodeToString(filling)));
    List<String> shortened = new ArrayList<>();

    List<StoredLoss> restored =
        StateFormat.read(StateFormat.write(List.of(loss, other), shortened::add)).entries("lostMembers", StoredLoss.class);

    assertThat(shortened).isEmpty();
    assertThat(restored.getFirst().pods()).allSatisfy(
        pod -> assertThat(pod.getMetadata().getAnnotations()).containsOnlyKeys(AnnotationKeys.COMPLETION_INDEX, "example.com/licenses"));
    for (Pod pod : loss.entries().getFirst().pods()) {
      pod.getMetadata().getAnnotations().keySet().removeIf(key -> key.startsWith("cni."));
    }
    assertThat(restored).isEqualTo(loss.entries());
  }

  @Test
  void aCutKeepsTheLaterMembersOfAGangWithTheirDevices() {
    StoredLoss whole = loss.entries().getFirst();

    List<StoredLoss> kept = loss.part().cut().apply(List.of(whole, whole, whole), 0.5);

    assertThat(kept).hasSize(2).endsWith(whole);
    assertThat(kept.getFirst().pods()).isEqualTo(whole.pods().subList(MEMBERS / 2, MEMBERS));
    assertThat(kept.getFirst().devices()).containsOnlyKeys(members.stream().skip(MEMBERS / 2).map(PodInfo::nodeName).toList());
  }
}
