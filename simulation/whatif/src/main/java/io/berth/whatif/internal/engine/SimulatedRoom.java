package io.berth.whatif.internal.engine;

import io.berth.framework.Timers;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.internal.ControlCharacters;
import io.berth.objects.internal.Plurals;
import io.berth.scheduler.Scheduler;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.RoomTrees;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.timeline.Card;
import io.berth.whatif.internal.timeline.HeldPlaces;
import io.berth.whatif.internal.timeline.Note;
import io.berth.whatif.internal.timeline.Note.Tone;
import io.berth.whatif.internal.timeline.Recorder;
import io.berth.whatif.internal.timeline.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The requests for room of preemptions, reclaims and plans, the brakes on them, and the holds for jobs, for timeline, page and report. */
final class SimulatedRoom implements SimulationFeature, RoomListener {
  private static final String TOPIC = "Evictions";
  private static final String HOLDS = "Holds";
  private static final int MAX_NAMED_NODES = 8;

  private final Timers time;
  private final Instant start;
  private final EvictionLoops loops;
  private final List<Opened> reservations = new ArrayList<>();
  private final List<Entry> reported = new ArrayList<>();
  private final List<Entry> brakes = new ArrayList<>();
  private final Map<String, RoomRequest> requestsByVictim = new HashMap<>();
  private final IdentityHashMap<Reservation, String> holdIds = new IdentityHashMap<>();
  private final Map<String, HeldPlaces> jobHolds = new HashMap<>();
  private Consumer<Note> notes = note -> {};

  /** A line of the report's table, and the same for JSON. */
  private record Entry(String line, Map<String, Object> tree) {}

  /** A request, and its time by the clock of the timeline, which the scheduler's clock may be ahead of. */
  private record Opened(Reservation reservation, Instant at) {}

  SimulatedRoom(Timers time, EvictionLoops loops) {
    this.time = time;
    this.start = time.now();
    this.loops = loops;
  }

  @Override
  public void schedulerBuilt(Scheduler scheduler) {
    scheduler.room().addListener(this);
  }

  @Override
  public void record(Recorder recorder) {
    notes = recorder::note;
  }

  @Override
  public void opened(Reservation reservation) {
    reservations.add(new Opened(reservation, time.now()));
    RoomRequest request = reservation.request();
    HeldPlaces hold = hold("request " + reservations.size(), request.placements());
    holdIds.put(reservation, hold.id());
    notes.accept(note("roomRequested", request, request.plugin() + " begins a ", "", Tone.HOLD).holding(hold));
  }

  @Override
  public void evicting(Reservation reservation, RoomRequest.Victim victim) {
    RoomRequest request = reservation.request();
    List<String> preemptors = request.placements().stream().filter(each -> !each.standIn()).map(each -> each.pod().key()).toList();
    loops.evicts(victim.pod().uid(), request.plugin(), preemptors);
  }

  @Override
  public void evicted(Reservation reservation, RoomRequest.Victim victim) {
    requestsByVictim.put(victim.pod().uid(), reservation.request());
  }

  /** Returns the request for which the pod with this UID was evicted. */
  Optional<RoomRequest> evictedFor(String uid) {
    return Optional.ofNullable(requestsByVictim.get(uid));
  }

  /** Returns the number of pods that plans have evicted, with or without a new node. */
  int evictedByPlans() {
    return (int) requestsByVictim.values().stream().filter(request -> request.cause().isPlan()).count();
  }

  @Override
  public void ended(Reservation reservation) {
    Note note = reservation.state() == Reservation.State.BOUND
        ? note("roomTaken", reservation.request(), "completed: ", "", Tone.GOOD)
        : note("roomAbandoned", reservation.request(), "abandoned: ", ": " + reservation.reason(), Tone.BAD);
    notes.accept(note.holding(hold(Objects.requireNonNullElse(holdIds.remove(reservation), ""), List.of())));
  }

  @Override
  public void holdChosen(JobHold chosen) {
    HeldPlaces hold = hold(chosen.job(), chosen.placements());
    HeldPlaces before = jobHolds.put(hold.id(), hold);
    if (!hold.equals(before)) {
      List<String> nodes = hold.places().stream().map(HeldPlaces.Place::node).distinct().sorted().toList();
      String where = nodes.stream().limit(MAX_NAMED_NODES).collect(Collectors.joining(", "))
          + (nodes.size() > MAX_NAMED_NODES ? " and " + Plurals.count(nodes.size() - MAX_NAMED_NODES, "more node") : "");
      String text = "room is " + (before == null ? "" : "now ") + "held for " + chosen.job() + " on " + where
          + (chosen.start() == null ? "" : "; it is free by " + text(chosen.start()));
      notes.accept(note(before == null ? "roomHeld" : "roomMoved", chosen, text).holding(hold));
    }
  }

  @Override
  public void holdEnded(JobHold ended, String reason) {
    jobHolds.remove(ended.job());
    notes.accept(note("roomReleased", ended, "room is no longer held for " + ended.job() + ": " + reason)
        .holding(hold(ended.job(), List.of())));
  }

  private static HeldPlaces hold(String id, List<RoomRequest.Placement> placements) {
    return new HeldPlaces(id, placements.stream()
        .map(each -> new HeldPlaces.Place(each.pod().key(), each.node(), each.pod().resources().onNode(), each.standIn())).toList());
  }

  private static Note note(String what, JobHold hold, String text) {
    return Note.of(HOLDS, what, text).about(hold.placements().isEmpty() ? "" : hold.placements().get(0).pod().key()).tone(Tone.HOLD);
  }

  @Override
  public void reported(RoomRequest request) {
    Map<String, Object> tree = RoomTrees.of(request);
    tree.put("atSeconds", seconds(time.now()));
    reported.add(new Entry(text(time.now()) + ": " + request + " (" + request.plugin() + ")", tree));
    notes.accept(note("roomReported", request, request.plugin() + " only reports a ", "", Tone.PLAIN));
  }

  private static Note note(String what, RoomRequest request, String before, String after, Tone tone) {
    return Note.of(TOPIC, what, before + request + after).about(request.placements().get(0).pod().key()).tone(tone);
  }

  @Override
  public void brakeApplied(String workload, Instant until) {
    String sentence = "reclaims and plans spare " + workload + " until " + text(until) + ", since its evictions brought no lasting gain";
    brakes.add(new Entry(text(time.now()) + ": " + sentence,
        ReportTree.map("workload", workload, "startSeconds", seconds(time.now()), "untilSeconds", seconds(until))));
    notes.accept(Note.of(TOPIC, "brakeApplied", "brake: " + sentence).tone(Tone.BAD)
        .showing(Card.of(workload, "brake until " + text(until), List.of())));
  }

  @Override
  public void brakeReleased(String workload) {
    notes.accept(Note.of(TOPIC, "brakeReleased", "the brake for " + workload + " is released")
        .showing(Card.of(workload, "brake released", List.of())));
  }

  /** Returns the report's sections. Requests that were carried out are in those of their features. */
  @Override
  public Section section() {
    return new Section(section("Only reported", reported) + section("Brakes", brakes), fields());
  }

  private static String section(String title, List<Entry> entries) {
    return entries.isEmpty()
        ? ""
        : entries.stream().map(entry -> ControlCharacters.escapeLine(entry.line)).collect(Collectors.joining("\n", title + "\n", "\n\n"));
  }

  /** Returns the lists that are not empty. */
  private Map<String, Object> fields() {
    Map<String, List<?>> lists = new LinkedHashMap<>();
    lists.put("requests", reservations.stream().map(this::entry).toList());
    lists.put("reportedOnly", reported.stream().map(Entry::tree).toList());
    lists.put("brakes", brakes.stream().map(Entry::tree).toList());
    lists.values().removeIf(List::isEmpty);
    return new LinkedHashMap<>(lists);
  }

  private Map<String, Object> entry(Opened opened) {
    Reservation reservation = opened.reservation;
    Map<String, Object> entry = RoomTrees.of(reservation.request());
    entry.put("atSeconds", seconds(opened.at));
    entry.put("state", reservation.state().toString());
    entry.put("reason", reservation.reason());
    return entry;
  }

  private String text(Instant instant) {
    return TimeText.of(Duration.between(start, instant));
  }

  private double seconds(Instant instant) {
    return Duration.between(start, instant).toMillis() / 1000.0;
  }
}
