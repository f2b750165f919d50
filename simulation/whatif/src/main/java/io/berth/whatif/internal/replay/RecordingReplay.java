package io.berth.whatif.internal.replay;

import io.berth.framework.PodWait;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.IoErrors;
import io.berth.scheduler.Explanation;
import io.berth.scheduler.Explanation.NodeExplanation;
import io.berth.scheduler.NodeRanking;
import io.berth.simulator.record.Recording;
import io.berth.simulator.record.RecordingPlayer;
import io.berth.simulator.record.RecordingPlayer.Mode;
import io.berth.simulator.record.RecordingReader;
import io.berth.simulator.record.UnreadableRecordingException;
import io.berth.whatif.internal.engine.PendingReasons;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.StartTime;
import io.berth.whatif.internal.replay.ReplayReport.ReplayedPod;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Plays a recording, and compares each decision of the recorded scheduler with the one that is made here. */
public final class RecordingReplay implements RecordingPlayer.Listener {

  private final Mode mode;
  private final World world;
  private final Progress progress;
  private final Instant start;
  private final Map<String, Comparison> open = new LinkedHashMap<>();
  private final List<Comparison> all = new ArrayList<>();
  private final Set<String> notServed = new TreeSet<>();
  /** When each pod began to leave in the recording, by UID. The recording has the replacements of these. */
  private final Map<String, Duration> leaving = new HashMap<>();

  private RecordingReplay(Mode mode, World world, Progress progress) {
    this.mode = mode;
    this.world = world;
    this.progress = progress;
    this.start = world.time().now();
  }

  /** Returns when a recording began, or any time for a file that {@link #run} will refuse. */
  public static Instant startOf(Path file) {
    if (!Files.isRegularFile(file)) {
      return StartTime.EARLIEST;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return RecordingReader.startOf(in);
    } catch (IOException | UnreadableRecordingException reportedByRun) {
      return StartTime.EARLIEST;
    }
  }

  /** Runs it to its end, on a world without anything in it; returns {@code null} after reporting an error. */
  public static @Nullable ReplayReport run(Path file, Mode mode, World world, Progress progress, Problems problems) {
    String advice = "--replay takes a file that berth record wrote";
    if (!Files.isRegularFile(file)) {
      problems.error(Problem.ofFile(file.toString(), Files.exists(file) ? "is no file" : "does not exist", advice));
      return null;
    }
    var replay = new RecordingReplay(mode, world, progress);
    try (var parts = new RecordingParts(file, world.pluginInputs())) {
      if (!RecordingParts.isIntact(file)) {
        readThrough(file, world);
      }
      ReplayReport report = replay.play(parts, problems);
      if (report != null && parts.endsEarly()) {
        problems.guess("cut recording", Problem.ofFile(file.toString(), "breaks off, and is played only up to its last whole change",
            "berth record was killed or is still running, or the file was not copied whole"));
      }
      return report;
    } catch (UnreadableRecordingException e) {
      problems.error(Problem.ofFile(file.toString(), String.valueOf(e.getMessage()), ""));
    } catch (IOException e) {
      problems.error(Problem.ofFile(file.toString(), "cannot be read (" + IoErrors.describe(e) + ")", advice));
    } finally {
      replay.progress.clear();
    }
    return null;
  }

  /** Fails where the damage is, without the wait for a replay. */
  private static void readThrough(Path file, World world) throws IOException, UnreadableRecordingException {
    try (var parts = new RecordingParts(file, world.pluginInputs())) {
      while (parts.hasNext()) {
        parts.next();
      }
    }
  }

  private @Nullable ReplayReport play(RecordingParts parts, Problems problems) throws IOException, UnreadableRecordingException {
    var nothing = new Recording(start, false, List.of(), List.of(), Duration.ZERO);
    var player = new RecordingPlayer(nothing, world.cluster(), mode, this::served, world.pluginInputs());
    world.leaveReplacementsToCaller(uid -> leaving.containsKey(uid) && leaving.get(uid).compareTo(since()) <= 0);
    int nodes = 0;
    for (boolean first = true; parts.hasNext(); first = false) {
      Recording part = parts.next();
      try {
        player.continueWith(part);
      } catch (IllegalArgumentException e) {
        problems.error(new Problem(null, "--replay", "", String.valueOf(e.getMessage()), "use the version of the plugin that recorded it"));
        return null;
      }
      nodes += (int) part.initial().stream().filter(Node.class::isInstance).count();
      part.changes().stream()
          .filter(change -> change.object() instanceof Pod pod && (pod.isMarkedForDeletion() || change.type() == Recording.Type.DELETE))
          .forEach(change -> leaving.putIfAbsent(change.object().getMetadata().getUid(), change.at()));
      player.prepare(this);
      if (player.allocatesDevices()) {
        world.runDevices();
      }
      if (first) {
        world.start();
      }
      if (parts.hasNext()) {
        player.playPart(world.time(), this);
      }
    }
    player.play(world.time(), this);
    world.check();
    parts.compareKinds(problems);
    tellOfOthers(problems);
    return new ReplayReport(mode, nodes, since(), all.stream().map(Comparison::result).toList());
  }

  private boolean served(Pod pod) {
    String name = pod.getSpec().getSchedulerName();
    boolean served = name == null || world.schedulerNames().contains(name);
    if (!served) {
      notServed.add(name);
    }
    return served;
  }

  private void tellOfOthers(Problems problems) {
    if (!notServed.isEmpty()) {
      String what = "pods ask for " + String.join(", ", notServed) + ", and only " + String.join(", ", world.schedulerNames()) + " is simulated";
      problems.warning("not served", new Problem(null, "", "", what, "those stay where they were; see --scheduler-name"));
    }
  }

  @Override
  public void waits(Pod pod) {
    var comparison = new Comparison(pod, since());
    open.put(Workloads.key(pod), comparison);
    all.add(comparison);
    progress.show(() -> "replaying: " + all.size() + " pods came");
  }

  @Override
  public void wasBound(Pod pod, String node) {
    Comparison comparison = open.get(Workloads.key(pod));
    if (comparison != null) {
      comparison.then = node;
      comparison.boundThen = since();
      if (mode == Mode.FOLLOW && world.explanations().rank(Workloads.key(pod)).filter(comparison::decideByScore).isPresent()) {
        return; // an explanation costs many cycles, and adds something only if the recorded node does not fit
      }
      Explanation explanation = mode == Mode.FOLLOW || !node.equals(nodeName(pod))
          ? world.explanations().explain(Workloads.key(pod)).orElse(null) : null;
      if (mode == Mode.FOLLOW) {
        comparison.now = choice(explanation, node);
      }
      String chosen = mode == Mode.FOLLOW ? comparison.now : nodeName(pod);
      comparison.why = node.equals(chosen) ? "" : why(explanation, node, chosen);
    }
  }

  @Override
  public void ends(Pod pod) {
    Comparison comparison = open.remove(Workloads.key(pod));
    if (comparison == null) {
      return;
    }
    if (mode == Mode.DECIDE) {
      comparison.now = nodeName(pod);
      comparison.boundNow = comparison.now.isEmpty() ? null : Duration.between(start, boundAt(pod));
    } else if (comparison.then.isEmpty() && pod.getSpec().getSchedulingGates().isEmpty()) {
      Explanation explanation = world.explanations().explain(Workloads.key(pod)).orElse(null);
      comparison.now = choice(explanation, "");
      comparison.why = explanation == null || explanation.message() == null ? "" : explanation.message();
    }
    if (comparison.now.isEmpty() && comparison.why.isEmpty()) {
      String condition = PendingReasons.conditionMessage(pod); // a hold is written only after 5 s
      comparison.why = condition.isEmpty() ? world.explanations().blockOf(Workloads.key(pod)).map(PodWait::message).orElse("") : condition;
    }
  }

  private Instant boundAt(Pod pod) {
    Instant at = world.boundAt(Workloads.key(pod));
    return at == null ? world.time().now() : at;
  }

  private Duration since() {
    return Duration.between(start, world.time().now());
  }

  /** The best node; the preferred one if it is among the best, and empty when none fits. */
  private static String choice(@Nullable Explanation explanation, String preferred) {
    if (explanation == null || explanation.message() != null) {
      return "";
    }
    List<NodeExplanation> fitting = explanation.nodes().stream().filter(NodeExplanation::fits).toList();
    long best = fitting.stream().mapToLong(NodeExplanation::total).max().orElse(0);
    List<String> names = fitting.stream().filter(node -> node.total() == best).map(NodeExplanation::nodeName).toList();
    return names.contains(preferred) || names.isEmpty() ? preferred : names.get(0);
  }

  /** What speaks against the node that was chosen then. */
  private static String why(@Nullable Explanation explanation, String then, String now) {
    if (explanation == null) {
      return "";
    }
    if (now.isEmpty() && explanation.message() != null) {
      return explanation.message();
    }
    NodeExplanation recorded = find(explanation, then);
    if (recorded == null) {
      return then + " is not known here";
    }
    if (!recorded.fits()) {
      Explanation.Verdict objection = Objects.requireNonNull(PendingReasons.firstObjection(explanation, recorded));
      return then + ": " + String.join(", ", objection.status().reasons()) + " (" + objection.plugin() + ")";
    }
    NodeExplanation chosen = find(explanation, now);
    if (chosen == null) {
      return then + " fits, score " + recorded.total();
    }
    return scores(then, recorded.total(), now, chosen.total());
  }

  private static String scores(String then, long recorded, String now, long chosen) {
    return recorded == chosen ? "both score " + recorded : then + " scores " + recorded + ", " + now + " " + chosen;
  }

  private static @Nullable NodeExplanation find(Explanation explanation, String node) {
    return explanation.nodes().stream().filter(each -> each.nodeName().equals(node)).findFirst().orElse(null);
  }

  private static String nodeName(Pod pod) {
    String name = pod.getSpec().getNodeName();
    return name == null ? "" : name;
  }

  /** One pod's comparison as it grows. */
  private static final class Comparison {
    final Pod pod;
    final Duration arrival;
    String then = "";
    @Nullable Duration boundThen;
    String now = "";
    @Nullable Duration boundNow;
    String why = "";

    Comparison(Pod pod, Duration arrival) {
      this.pod = pod;
      this.arrival = arrival;
    }

    /** Sets the choice and its reason, or returns false if the recorded node does not fit. */
    boolean decideByScore(NodeRanking ranking) {
      OptionalLong recorded = ranking.scoreOf(then);
      recorded.ifPresent(score -> {
        String best = ranking.best().orElseThrow();
        long highest = ranking.scoreOf(best).orElseThrow();
        now = score == highest ? then : best;
        why = score == highest ? "" : scores(then, score, best, highest);
      });
      return recorded.isPresent();
    }

    ReplayedPod result() {
      var meta = pod.getMetadata();
      return new ReplayedPod(meta.getNamespace(), meta.getName(), arrival, then, boundThen, now, boundNow, why);
    }
  }
}
