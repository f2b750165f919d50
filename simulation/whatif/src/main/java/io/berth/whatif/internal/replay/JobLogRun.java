package io.berth.whatif.internal.replay;

import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.script.Script;
import io.berth.app.timeline.internal.Changes;
import io.berth.app.workload.internal.ControlPlane;
import io.berth.app.workload.internal.PodStates;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.OwnerReferences;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.whatif.internal.engine.JobSource;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.TableReport;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plays a job log: creates a Job for each row when it is due, and follows its pods. */
public final class JobLogRun implements JobSource {

  private final LogRows rows;
  private final Script script;
  private final World world;
  private final Problems problems;
  private final boolean usesQueues;
  private final String scheduler;
  private final Set<String> scripted;
  private final GpuUse use;
  /** The jobs that have been built, by name. */
  private final Map<String, TrainingJob> jobs = new HashMap<>();
  /** The names of those that have had no pod on a node, each with the name of its last pod; empty if it has had none. */
  private final Map<String, String> unstarted = new LinkedHashMap<>();
  private final Map<Integer, Manifest> samples = new TreeMap<>();
  /** The Jobs that have finished and are still in the cluster, the oldest first. */
  private final Deque<Job> finished = new ArrayDeque<>();
  private final int finishedKept;
  private int total;

  private JobLogRun(LogRows rows, int finishedKept, Script script, World world, Problems problems) {
    this.rows = rows;
    this.finishedKept = finishedKept;
    this.script = script;
    this.world = world;
    this.problems = problems;
    List<Profile> profiles = world.configuration().profiles();
    List<Profile> withQueues = profiles.stream().filter(profile -> profile.toBuilder().isEnabled(QueueCapacity.NAME)).toList();
    usesQueues = !withQueues.isEmpty();
    scheduler = Traces.schedulerName(usesQueues ? withQueues : profiles, problems);
    scripted = script.brings().stream().map(Manifest::subject).collect(Collectors.toSet());
    use = new GpuUse(world.time());
  }

  /**
   * Reads a log that is to be played beside this script; empty after reporting errors.
   *
   * @param finishedKept the number of finished Jobs that stay in the cluster, where they take most of the memory of a run
   */
  public static Optional<JobLogRun> read(Path file, Map<String, String> columns, int finishedKept, Script script, World world,
      Problems problems) {
    var rows = new LogRows(file, columns, problems);
    return problems.hasErrors() ? Optional.empty() : Optional.of(new JobLogRun(rows, finishedKept, script, world, problems));
  }

  /** Returns one line on what was read. */
  public String opening() {
    return rows.summary().sentence();
  }

  @Override
  public Iterator<Script.Step> begin(ControlPlane plane) {
    var fleet = new GpuFleet(world, script);
    var teams = new TeamNames(fleet.queues());
    if (!fleet.hasGpus()) {
      rows.refuse("needs nodes with GPUs", "give schedulable nodes that have an extended resource such as nvidia.com/gpu in "
          + "status.allocatable, or their ResourceSlices and a DeviceClass that selects only whole GPUs");
    } else if (usesQueues) {
      rows.requireQueues(teams);
    }
    if (problems.hasErrors()) {
      return Collections.emptyIterator();
    }
    List<TrainingJob> all = rows.fitTo(fleet, teams, usesQueues && !script.changes(KaiQueue.KIND));
    total = all.size();
    all.stream().map(TrainingJob::queue).distinct().forEach(queue -> warnOfUnusedKinds(queue, fleet.kindsFor(queue)));
    warnOfHeldGpus(fleet);
    follow(plane.events(), fleet);
    return all.stream().map(job -> {
      while (finished.size() > finishedKept) {
        plane.collect(finished.remove());
      }
      return step(job, fleet.queueLabel());
    }).iterator();
  }

  private void follow(ClusterEvents events, GpuFleet fleet) {
    events.watch(ResourceKind.NODES, new Changes<Node>(
        node -> use.addCapacity(fleet.gpusOf(node)), (before, after) -> {}, node -> use.addCapacity(fleet.gpusOf(node).negate())));
    events.watch(ResourceKind.PODS, new Changes<Pod>(this::podAdded,
        (before, after) -> podChanged(after, holdsGpus(before), holdsGpus(after)), pod -> podChanged(pod, holdsGpus(pod), false)));
    events.watch(ResourceKind.of(Job.class), new Changes<Job>(job -> {}, (before, after) -> jobChanged(after), job -> {}));
  }

  /** The samples stay in the cluster, since the warnings at the end look at them. */
  private void jobChanged(Job job) {
    String name = job.getMetadata().getName();
    boolean isOwn = job.getMetadata().getNamespace().equals(TrainingJob.NAMESPACE) && jobs.containsKey(name);
    if (isOwn && job.getStatus() != null && job.getStatus().getCompletionTime() != null
        && samples.values().stream().noneMatch(sample -> sample.object().getMetadata().getName().equals(name))) {
      finished.add(job);
    }
  }

  private void warnOfUnusedKinds(String queue, List<GpuFleet.Kind> kinds) {
    GpuFleet.Kind used = kinds.get(0);
    kinds.stream().filter(kind -> !used.gpusByNode().keySet().containsAll(kind.gpusByNode().keySet())).findFirst().ifPresent(other -> {
      String what = "the jobs of " + queue + " request " + used.resource().name() + ", so they do not use the nodes that have only "
          + other.resource().name();
      problems.guess("unused GPUs", new Problem(null, "", "", what, "give each kind of GPU its own node pool and queues"));
    });
  }

  private void warnOfHeldGpus(GpuFleet fleet) {
    List<Pod> holders =
        world.cluster().list(ResourceKind.PODS).stream().filter(pod -> holdsGpus(pod) && fleet.gpusOf(pod).signum() > 0).toList();
    if (!holders.isEmpty()) {
      BigDecimal gpus = holders.stream().map(fleet::gpusOf).reduce(BigDecimal.ZERO, BigDecimal::add);
      String what =
          "pods of the input hold " + gpus.stripTrailingZeros().toPlainString() + " of the GPUs, and keep them unless they are evicted"
              + " or have a run time: " + TableReport.names(holders.stream().map(Workloads::key).toList());
      problems.guess("held GPUs", new Problem(null, "", "", what, "to play the log on an empty cluster, give only nodes and queues"));
    }
  }

  private Script.Step step(TrainingJob job, String queueLabel) {
    var manifest = new Manifest(job.build(usesQueues ? Map.of(queueLabel, job.queue()) : Map.of(), scheduler), rows.originOf(job.row()));
    jobs.put(job.name(), job);
    unstarted.put(job.name(), "");
    samples.putIfAbsent(job.shape().count(), manifest);
    return Script.Step.creating(job.row().submission(), manifest);
  }

  private @Nullable TrainingJob jobOf(Pod pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    boolean inNamespace = pod.getMetadata().getNamespace().equals(TrainingJob.NAMESPACE);
    return inNamespace && owner != null && owner.getKind().equals("Job") ? jobs.get(owner.getName()) : null;
  }

  private static boolean holdsGpus(Pod pod) {
    return PodStates.isBound(pod) && !PodStates.isFinished(pod);
  }

  private void podAdded(Pod pod) {
    TrainingJob job = jobOf(pod);
    if (job != null) {
      use.begin();
      unstarted.replace(job.name(), pod.getMetadata().getName());
    }
  }

  private void podChanged(Pod pod, boolean held, boolean holds) {
    TrainingJob job = held == holds ? null : jobOf(pod);
    if (job != null) {
      unstarted.remove(job.name());
      use.addUse(holds ? job.shape().gpusEach() : -job.shape().gpusEach());
    }
  }

  @Override
  public boolean isReported(Pod pod) {
    return jobOf(pod) != null || Workloads.chain(pod, world.cluster()).stream().map(Workloads::subject).anyMatch(scripted::contains);
  }

  @Override
  public Collection<Manifest> samples() {
    return samples.values();
  }

  @Override
  public String progress() {
    return "playing " + total + " jobs: " + (jobs.size() - unstarted.size()) + " started";
  }

  /**
   * Returns the results, and adds them to the page.
   *
   * @param cutShort whether the run was ended at a given time, so that the jobs that still wait may yet start
   */
  public JobLogReport finish(Report report, boolean cutShort) {
    if (cutShort) {
      use.countUntilNow();
    } else {
      Map<String, String> reasons = new HashMap<>();
      report.pending().forEach(pod -> reasons.put(pod.pod(), pod.message()));
      unstarted.forEach((job, pod) -> rows.leaveOut(Objects.requireNonNull(jobs.get(job)).row(),
          reasons.getOrDefault(pod, "its pods were refused or deleted")));
    }
    var result = new JobLogReport(rows.summary(), use, rows.neverRan());
    world.showResult("jobLog", result.card());
    return result;
  }
}
