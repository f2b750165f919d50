package io.berth.whatif.internal.engine;

import io.berth.app.timeline.Recorder;
import io.berth.app.timeline.TimeText;
import io.berth.app.timeline.internal.Card;
import io.berth.app.timeline.internal.Changes;
import io.berth.app.timeline.internal.Note;
import io.berth.app.workload.internal.PodStates;
import io.berth.app.workload.internal.RunTimes;
import io.berth.framework.Timers;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.report.TextTable;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The waits of jobs by their size, for runs in which a pod has a {@linkplain RunTimes run time}. A job is a single pod, or the members that
 * a gang needs to start. It waits from the creation of its first pod until it is bound, or until the run ends.
 */
final class JobWaits implements SimulationFeature {
  private static final String TOPIC = "Waits";
  private static final String CLAIMS = "resource claims";
  private static final String CPU = "cpu";

  private final Timers time;
  private final SimulatedGangs gangs;
  private final EffectiveRequests requests;
  /** The pods without a node that no job has counted yet, by UID. */
  private final Map<String, Waiting> waiting = new LinkedHashMap<>();
  private final Map<Size, Tally> tallies = new TreeMap<>(Comparator.comparing(Size::resource).thenComparingLong(Size::upTo));
  private Consumer<Note> notes = note -> {};
  private boolean hasRunTimes;

  private record Waiting(Pod pod, Instant since) {}

  /** The jobs that request more than half of {@code upTo}, a power of two, and at most that. */
  private record Size(String resource, long upTo) {
    static Size of(String resource, long amount) {
      return new Size(resource, amount <= 1 ? 1 : Long.highestOneBit(amount - 1) << 1);
    }

    @Override
    public String toString() {
      return (upTo > 2 || resource.equals(CPU) ? "up to " : "") + upTo + " " + resource;
    }
  }

  private static final class Tally {
    int jobs;
    int stillWaiting;
    Duration total = Duration.ZERO;
    Duration longest = Duration.ZERO;

    Duration mean() {
      return total.dividedBy(jobs).truncatedTo(ChronoUnit.SECONDS);
    }
  }

  JobWaits(Timers time, SimulatedGangs gangs, EffectiveRequests requests) {
    this.time = time;
    this.gangs = gangs;
    this.requests = requests;
  }

  void follow(ClusterEvents events) {
    events.watch(ResourceKind.PODS, new Changes<Pod>(this::added, (before, after) -> updated(after), pod -> waiting.remove(uid(pod))));
  }

  @Override
  public void record(Recorder recorder) {
    notes = recorder::note;
  }

  private void added(Pod pod) {
    hasRunTimes |= RunTimes.isGiven(pod);
    if (!PodStates.isBound(pod) && PodStates.isActive(pod)) {
      waiting.put(uid(pod), new Waiting(pod, time.now()));
    }
  }

  private void updated(Pod pod) {
    hasRunTimes |= RunTimes.isGiven(pod);
    if (PodStates.isBound(pod) && waiting.containsKey(uid(pod))) {
      count(pod, gangs.of(pod).map(group -> startedWith(pod, group)).orElse(List.of()), false);
    } else if (!PodStates.isActive(pod)) {
      waiting.remove(uid(pod));
    }
  }

  /** A gang's members are all reserved before the first is bound. */
  private List<PodInfo> startedWith(Pod pod, PodGroupState group) {
    boolean alone = group.hasMinimumWithout(other -> waiting.containsKey(other.uid()) && !other.uid().equals(uid(pod)));
    return alone ? List.of() : group.placed();
  }

  private static List<PodInfo> waitingWith(Pod pod, PodGroupState group) {
    List<PodInfo> core = group.hasMinimum() || !group.missingCore().isEmpty() ? group.missingCore() : group.pending();
    return core.stream().anyMatch(member -> member.uid().equals(uid(pod))) ? core : List.of();
  }

  private void count(Pod pod, List<PodInfo> members, boolean stillWaiting) {
    List<Waiting> job = Stream.concat(Stream.of(uid(pod)), members.stream().map(PodInfo::uid))
        .map(waiting::remove).filter(Objects::nonNull).toList();
    Duration wait = Duration.between(job.stream().map(Waiting::since).min(Comparator.naturalOrder()).orElseThrow(), time.now());
    Tally tally = tallies.computeIfAbsent(sizeOf(job), size -> new Tally());
    tally.jobs++;
    tally.stillWaiting += stillWaiting ? 1 : 0;
    tally.total = tally.total.plus(wait);
    tally.longest = wait.compareTo(tally.longest) > 0 ? wait.truncatedTo(ChronoUnit.SECONDS) : tally.longest;
  }

  /** Measures a job by its first extended resource, or else by its claims, or else in cores. */
  private Size sizeOf(List<Waiting> job) {
    Resources sum = job.stream().map(each -> requests.of(each.pod()).incoming()).reduce(Resources.EMPTY, Resources::plus);
    int claims = job.stream().mapToInt(each -> each.pod().getSpec().getResourceClaims().size()).sum();
    return sum.names().stream().filter(name -> name.isExtended() && sum.get(name) > 0).sorted().findFirst()
        .map(name -> Size.of(name.name(), sum.get(name)))
        .orElse(claims > 0 ? Size.of(CLAIMS, claims) : Size.of(CPU, -Math.floorDiv(-sum.get(ResourceName.CPU), 1000)));
  }

  /** Counts the jobs that still wait, and shows the result on the page. */
  void finish() {
    if (!hasRunTimes) {
      return;
    }
    for (Waiting each : List.copyOf(waiting.values())) {
      if (waiting.containsKey(uid(each.pod()))) {
        count(each.pod(), gangs.of(each.pod()).map(group -> waitingWith(each.pod(), group)).orElse(List.of()), true);
      }
    }
    tallies.forEach((size, tally) -> {
      String jobs =
          tally.jobs + (tally.jobs == 1 ? " job" : " jobs") + (tally.stillWaiting == 0 ? "" : ", " + tally.stillWaiting + " still waiting");
      String waits = "mean wait " + TimeText.of(tally.mean()) + ", longest " + TimeText.of(tally.longest);
      notes.accept(Note.of(TOPIC, "jobWaits", size + ": " + jobs + "; " + waits).showing(Card.of(size.toString(), jobs, List.of(waits))));
    });
  }

  @Override
  public Section section() {
    if (!hasRunTimes || tallies.isEmpty()) {
      return Section.EMPTY;
    }
    var table = new TextTable("SIZE", "JOBS", "STILL WAITING", "MEAN WAIT", "LONGEST WAIT");
    List<Map<String, Object>> rows = new ArrayList<>();
    tallies.forEach((size, tally) -> {
      table.row(size.toString(), String.valueOf(tally.jobs), String.valueOf(tally.stillWaiting), TimeText.of(tally.mean()),
          TimeText.of(tally.longest));
      rows.add(ReportTree.map("resource", size.resource(), "upTo", size.upTo(), "jobs", tally.jobs, "stillWaiting", tally.stillWaiting,
          "meanWaitSeconds", tally.mean().toSeconds(), "longestWaitSeconds", tally.longest.toSeconds()));
    });
    return new Section("Waits by size of job\n" + table + "\n", Map.of("jobWaits", rows));
  }

  private static String uid(Pod pod) {
    return pod.getMetadata().getUid();
  }
}
