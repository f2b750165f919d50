package io.berth.conformance.harm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gangs, devices of several nodes and plans: the winner starts in time, and costs only the pods that it must. */
@Tag("gangs")
final class ChoiceOfVictimsTest {
  private static final Map<String, String> PROFILES =
      Map.of("default", "--seed=1", "volcano", Story.VOLCANO, "queues", Story.DEFAULT_WITH_QUEUES, "plans", Story.PLANS);

  @ParameterizedTest
  @CsvSource(delimiter = ';', textBlock = """
      gang-yields-to-lower-preemptor;       default; top;   245;  low lower
      gang-evicts-beside-lower-preemptor;   queues;  top;   245;  low low
      gang-evicts-two-gangs-for-one;        volcano; train; 235;  one one|two two
      gang-breaks-budget-needlessly;        volcano; train; 235;  cheap
      equal-members-on-different-disks;     volcano; train; 10;   ''
      claim-shared-with-victim-is-not-held; default; new;   235;  old
      fabric-device-evicts-for-ever;        volcano; train; 235;  small
      multi-host-device-evicts-for-ever;    default; train; 235;  small
      single-pod-evicts-for-ever;           default; train; 235;  small
      plan-cannot-free-a-partitioned-gpu;   plans;   large; 300;  small. small.
      plan-evicts-only-ready-replica;       plans;   me;    0;    other
      slow-move-closes-nodes;               plans;   me;    1500; quick
      """)
  void theWinnerStartsAfterTheRightEvictions(String name, String profile, String winner, int bySecond, String victims) {
    Story story = Story.play(name, PROFILES.get(profile), "--until=1h");

    assertThat(story.starts().get(winner)).isLessThanOrEqualTo(bySecond);
    assertThat(story.victims().stream().sorted().collect(Collectors.joining(" "))).matches(victims);
  }
}
