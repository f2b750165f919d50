package io.berth.queues.internal.reasons;

import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.TurnPhrases;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of a turn that the job's pods show in their conditions. A new leader and a fit check read it back, so its words are a stored
 * format: {@code room is held for this job on node[s] NAME[, NAME]...[ and N more][; it can start by TIME]}, {@link #LIMIT_HELD} or
 * {@link #AMOUNT_HELD}.
 */
public record TurnNotice(List<String> nodes, Optional<Instant> start) {
  /** The notice of a job that has reserved its queue's limit, and no nodes. */
  static final String LIMIT_HELD = TurnPhrases.LIMIT_HELD;

  /** The notice of a job that has reserved an amount of a counted resource, and no nodes. */
  public static final String AMOUNT_HELD = TurnPhrases.AMOUNT_HELD;

  private static final int NAMED_NODES = 8;
  private static final Pattern NAMES = Pattern.compile(TurnPhrases.HELD_NODES);

  public static TurnNotice of(JobHold hold) {
    return new TurnNotice(
        hold.placements().stream().map(RoomRequest.Placement::node).filter(node -> !node.isEmpty()).distinct().sorted().toList(),
        Optional.ofNullable(hold.start()).map(start -> start.truncatedTo(ChronoUnit.SECONDS)));
  }

  /** Returns whether the pod's condition says that it is its job's turn. */
  public static boolean isShownBy(PodInfo pod) {
    return reasonOf(pod).contains(TurnPhrases.HELD_ON) || isAmountShownBy(pod);
  }

  /** Returns whether the pod's condition says that its job has reserved only an amount. */
  public static boolean isAmountShownBy(PodInfo pod) {
    return reasonOf(pod).contains(AMOUNT_HELD);
  }

  /** Returns whether the pod's condition says that its job has reserved the limit. */
  public static boolean isLimitShownBy(PodInfo pod) {
    return reasonOf(pod).contains(LIMIT_HELD);
  }

  /** Returns the nodes that the pod's condition names for its turn. The word after the list may be among them. */
  public static List<String> nodesShownBy(PodInfo pod) {
    Matcher names = NAMES.matcher(reasonOf(pod));
    return names.find() ? List.of(names.group(1).split(", ")) : List.of();
  }

  /** Returns whether the pod's condition names these nodes, and not a longer list or name that begins alike. */
  public boolean hasNodesShownBy(PodInfo pod) {
    return Pattern
        .compile(Pattern.quote(new TurnNotice(nodes, Optional.empty()).toString()) + "(?![\\w-]|\\.\\w| and \\d|, [\\w.-]+(,|;|$))")
        .matcher(reasonOf(pod)).find();
  }

  private static String reasonOf(PodInfo pod) {
    return PodConditions.schedulerMessage(pod.pod()).orElse("");
  }

  /** Returns text such as {@code room is held for this job on nodes a, b; it can start by 2026-05-01T12:30:00Z}. */
  @Override
  public String toString() {
    return nodes.isEmpty() ? LIMIT_HELD
        : TurnPhrases.HELD_ON + Figures.nodes(nodes, NAMED_NODES) + start.map(time -> "; it can start by " + time).orElse("");
  }
}
