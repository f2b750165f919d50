package io.berth.framework.internal.refusals;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The refusals of one pod at one moment, and the message that they make.
 *
 * @param entries the deciding one first
 * @param ofHold the plain words for the reason of a blocked pod's hold; may be empty
 */
public record WaitReason(List<Entry> entries, String ofHold) {
  public static final WaitReason NONE = new WaitReason(List.of());

  private static final List<Remedy> WITH_CLAUSES = List.of(Remedy.RECLAIM, Remedy.BACKFILL, Remedy.PLAN);
  private static final List<RefusalKind> SHORTAGES =
      List.of(RefusalKind.CLUSTER_FULL, RefusalKind.FRAGMENTED, RefusalKind.OTHER_RESOURCE, RefusalKind.ABOVE_SHARE);

  /** The refusal of one remedy. */
  public record Entry(Remedy remedy, Refusal refusal) {
    private Map<String, Object> fields() {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("remedy", remedy.toString());
      fields.put("kind", refusal.kind().toString());
      fields.put("subject", refusal.subject());
      Optional.ofNullable(refusal.until()).ifPresent(end -> fields.put("until", end.truncatedTo(ChronoUnit.SECONDS).toString()));
      fields.put("message", refusal.sentence());
      if (!refusal.details().isEmpty()) {
        fields.put("details", refusal.details());
      }
      return fields;
    }
  }

  public WaitReason {
    entries = List.copyOf(entries);
  }

  private WaitReason(List<Entry> entries) {
    this(entries, "");
  }

  /** Orders the answers by kind, except that a protection comes last if the job's turn lets it start sooner. */
  static WaitReason of(Map<Remedy, Refusal> answers) {
    Refusal turn = answers.get(Remedy.BACKFILL);
    Instant start = turn == null ? null : turn.until();
    Predicate<Refusal> outlastsTurn =
        refusal -> start != null && refusal.kind().isTimed() && start.isBefore(requireNonNull(refusal.until()));
    Comparator<Refusal> order = Comparator.comparing(outlastsTurn::test);
    return new WaitReason(answers.entrySet().stream().map(answer -> new Entry(answer.getKey(), answer.getValue()))
        .filter(entry -> entry.refusal.isNeeded() && answers.values().stream().noneMatch(other -> voids(other, entry.refusal)))
        .sorted(Comparator.comparing(Entry::refusal, order.thenComparing(Refusal.DECIDING_FIRST))).toList());
  }

  /** Returns whether the second refusal would mislead beside the first. A pod that fits no node has no share, for example. */
  private static boolean voids(Refusal first, Refusal second) {
    return switch (first.kind()) {
      case ROOM_COMING_FREE -> second.kind() != RefusalKind.ROOM_COMING_FREE && second.kind() != RefusalKind.OWN_TURN;
      case NO_SUITABLE_NODE, GANG_TOO_LARGE ->
          second.kind() == RefusalKind.ABOVE_SHARE || second.subject().equals(Refusal.SHARE)
              || second.kind() == RefusalKind.PASSED_OVER || second.kind().isTimed();
      case FILTERED -> second.kind() == RefusalKind.PASSED_OVER;
      case OWN_TURN -> first.until() != null && second.kind() == RefusalKind.FILTERED;
      default -> false;
    };
  }

  /** Returns the reason with a further sentence behind the deciding one, unless that is empty. */
  WaitReason withRemark(String remark) {
    if (remark.isEmpty() || entries.isEmpty()) {
      return this;
    }
    Refusal first = entries.get(0).refusal;
    Refusal longer = first.withSentence(first.sentence() + " " + remark);
    return new WaitReason(Stream.concat(Stream.of(new Entry(entries.get(0).remedy, longer)), entries.stream().skip(1)).toList());
  }

  public Optional<Refusal> deciding() {
    return entries.stream().findFirst().map(Entry::refusal);
  }

  public Optional<Refusal> of(Remedy remedy) {
    return entries.stream().filter(entry -> entry.remedy == remedy).findFirst().map(Entry::refusal);
  }

  /** Returns the deciding text, after the resource that is lacking if the text does not name it. The reason must have an entry. */
  public String summary() {
    Refusal first = deciding().orElseThrow();
    String lack = first.kind().presumesShortage() ? shortage() : "";
    // A pause of the job's evictions can last for hours, so it is stated even if another cause decides.
    return lack + of(Remedy.EVICTION).filter(answer -> answer.kind().isTimed() && !answer.equals(first))
        .map(pause -> WaitMessage.qualifyEnd(first.sentence(), "; " + pause.clause())).orElse(first.sentence());
  }

  /** The words have no figures, and are the same for a full and a fragmented cluster, since each change of a message costs a write. */
  private String shortage() {
    return switch (of(Remedy.PLACEMENT).map(Refusal::subject).orElse("")) {
      case "gpu" -> "Too few GPUs are free where the job could run. ";
      case "cpu" -> "Too few CPUs are free where the job could run. ";
      case "memory" -> "Too little memory is free where the job could run. ";
      default -> "The job does not fit now. ";
    };
  }

  /**
   * Returns the message of a pod that has found no node: the {@link #summary}, the text of its cycle, and the clauses of the remedies.
   *
   * @param endsWithClause whether the cycle's text ends with the answer of a PostFilter plugin, so that a comma follows it
   */
  public String message(String ofCycle, boolean endsWithClause) {
    // Without queues or backfill, nothing finds the cause, and the planner's answer is all that is known.
    boolean hasSummary = deciding().filter(first -> first.kind().isCause() || first.kind() == RefusalKind.NO_PLAN).isPresent();
    String message = (hasSummary ? summary() + " Details: " : "") + ofCycle;
    String separator = endsWithClause ? ", " : ". ";
    for (Remedy remedy : WITH_CLAUSES) {
      String clause = of(remedy).map(this::clauseOf).orElse("");
      if (!clause.isEmpty()) {
        message = withoutFullStop(message) + separator + remedy + ": " + clause;
        separator = ", ";
      }
    }
    return message;
  }

  /** Returns the words that open a first message while a remedy has yet to answer. The advice on a shortage may be needless then. */
  public String caveatBeforeFirstAnswer() {
    boolean isShortage = deciding().map(Refusal::kind).filter(SHORTAGES::contains).isPresent();
    return isShortage ? "The scheduler is still checking whether it can make room; what follows applies only if it cannot. " : "";
  }

  /** The start of a turn is left out if the job can evict before it, so that the message has one time. */
  private String clauseOf(Refusal refusal) {
    Instant start = refusal.kind() == RefusalKind.OWN_TURN ? refusal.until() : null;
    boolean hasStart = start != null && timedCause().map(Refusal::until).filter(start::isAfter).isEmpty();
    return hasStart ? refusal.clause() + "; it can start by " + start : refusal.clause();
  }

  /** Returns whether one known cause decides both, and both have the same turn or none. A plugin's reason is not known by its kind. */
  public boolean hasSameCauseAndTurn(WaitReason other) {
    return hasSameTurn(other)
        && deciding().filter(first -> first.kind().isCause() && first.kind() != RefusalKind.FILTERED)
            .filter(first -> first.hasSameCause(other.deciding().orElse(null))).isPresent();
  }

  public boolean hasSameTurn(WaitReason other) {
    return heldNodes().equals(other.heldNodes());
  }

  private Optional<String> heldNodes() {
    return of(Remedy.BACKFILL).filter(answer -> answer.kind() == RefusalKind.OWN_TURN).map(Refusal::subject);
  }

  /** Returns the deciding refusal if it ends by time alone. */
  public Optional<Refusal> timedCause() {
    return deciding().filter(first -> first.kind().isTimed());
  }

  /** Returns the refusal whose sentence comes before the reason of a blocked pod's hold. */
  public Optional<Refusal> beforeHold() {
    return deciding().filter(first -> first.kind().leadsHold());
  }

  /** Returns the text that comes before the reason of a blocked pod's hold. */
  public Optional<String> introductionOfHold() {
    return beforeHold().map(cause -> (cause.kind().isTimed() ? "The job's queue is at its limit or quota. " : "") + cause.sentence())
        .or(() -> Optional.of(ofHold).filter(text -> !text.isEmpty()));
  }

  /** Returns the fields {@code kind} and {@code refusals} of a pod in JSON; none if nothing is known. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    deciding().ifPresent(first -> {
      fields.put("kind", first.kind().toString());
      fields.put("refusals", entries.stream().map(Entry::fields).toList());
    });
    return fields;
  }

  private static String withoutFullStop(String text) {
    return text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
  }
}
