package io.berth.benchmarks.fairshare;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Profile;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.usage.Usage;
import io.berth.profile.DefaultProfile;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.FairShareObserver;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.Reclaim;
import io.berth.resize.queues.QueueResource;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerInvariants;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.simulator.trace.TraceGenerator;
import io.berth.simulator.trace.TracePlayer;
import io.berth.simulator.trace.TraceSettings;
import io.berth.simulator.trace.WorkloadTrace;
import io.berth.simulator.trace.WorkloadTrace.Workload;
import io.berth.whatif.internal.engine.Assembly;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Plays a generated trace for each of four departments on 32 nodes, in virtual time, and samples their CPU every minute. */
public final class SharedDay implements FairShareObserver {
  private static final int NODES = 32;
  /** The generated nodes have 1,000 Mi for each core; queues count in 10^6 bytes. */
  private static final double MEMORY_PER_CORE = 1048.576;
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration INTER_ARRIVAL = Duration.ofMinutes(2);

  private final List<Department> departments = List.of(
      new Department("serving", 96, 1, 0.22, 0, 24),
      new Department("product", 64, 2, 0.55, 8, 18),
      new Department("research", 64, 1, 0.40, 12, 22),
      new Department("batch", 0, 1, 0.50, 0, 24));
  private final VirtualTime time = VirtualTime.create();
  private final Assembly assembly = new Assembly(time, builder -> builder.admission(true).historySize(1));
  private final InMemoryCluster cluster = assembly.cluster();
  private final Map<String, Integer> victims = new HashMap<>();
  private Map<String, QueueShare> shares = Map.of();
  private @Nullable Usage<String> usage;

  /** Cores at one minute. */
  record Sample(double requested, double share, double used) {}

  /** A department whose workloads arrive between two hours of the day. Its demand is a fraction of the cluster, its quota in cores. */
  record Department(String name, int quota, int weight, double demand, int from, int until, List<Sample> samples) {
    Department(String name, int quota, int weight, double demand, int from, int until) {
      this(name, quota, weight, demand, from, until, new ArrayList<>());
    }

    double coreHours(ToDoubleFunction<Sample> figure) {
      return samples.stream().mapToDouble(figure).sum() / 60;
    }
  }

  SharedDay() {}

  /** Prints the table, and writes the plot to the file that the only argument names. */
  public static void main(String[] args) throws IOException {
    var day = new SharedDay();
    String plot = DayPlot.svg(day.play(DAY));
    System.out.print(day.table());
    if (args.length > 0) {
      Files.writeString(Path.of(args[0]), plot);
    }
  }

  List<Department> play(Duration length) {
    cluster.register(KaiQueue.KIND);
    cluster.register(KaiPodGroup.KIND);
    departments.forEach(each -> cluster.create(KaiQueue.of(each.name, "").withQuota("cpu", each.quota * 1000.0)
        .withQuota("memory", each.quota * MEMORY_PER_CORE).withWeight("cpu", each.weight).withWeight("memory", each.weight)));
    var player = new TracePlayer(trace(), cluster, TracePlayer.Replicas.BY_CONTROLLER);
    player.prepare();
    try (var kubelet = new SimulatedKubelet(cluster, time, time.executor(), KubeletOptions.defaults());
        var replicas = new ReplicaSetController(cluster, time, time.executor(), Duration.ZERO);
        assembly) {
      Scheduler scheduler = assembly.buildScheduler(List.of(profile()), builder -> builder.random(new Random(1)));
      kubelet.start();
      replicas.start();
      scheduler.start();
      player.play(time, Duration.ZERO, length);
      for (long minute = 0; minute < length.toMinutes(); minute++) {
        time.advance(Duration.ofMinutes(1));
        departments.forEach(this::sample);
      }
      SchedulerInvariants.check(scheduler);
    }
    return departments;
  }

  private Profile profile() {
    return DefaultProfile.profile().toBuilder().enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(FairShare.NAME, handle -> {
          usage = handle.usage(pod -> pod.terminating() ? null : pod.namespace());
          return ((FairShare) FairShare.factory().create(handle)).observedBy(this);
        }).build();
  }

  private WorkloadTrace trace() {
    List<Workload> workloads = new ArrayList<>();
    WorkloadTrace own = null;
    var random = new Random(1);
    for (Department department : departments) {
      own = TraceGenerator.generate(new TraceSettings(NODES, INTER_ARRIVAL, 1, DAY, department.demand), random).trace();
      own.workloads().stream().filter(each -> each.arrival().toHours() >= department.from && each.arrival().toHours() < department.until)
          .forEach(each -> workloads.add(inQueue(each, department.name)));
    }
    return new WorkloadTrace(requireNonNull(own).nodes(), own.priorityClasses(), workloads);
  }

  private static Workload inQueue(Workload workload, String queue) {
    ReplicaSet set = ((ReplicaSet) workload.object()).edit()
        .editMetadata().withNamespace(queue).withName(queue + "-" + workload.name()).endMetadata()
        .editSpec().editTemplate().editMetadata().addToLabels("kai.scheduler/queue", queue).endMetadata().endTemplate().endSpec().build();
    return new Workload(set, workload.arrival(), workload.departure(), workload.initial());
  }

  private void sample(Department department) {
    double used = requireNonNull(usage).allocated(department.name).get(ResourceName.CPU) / 1000.0;
    double pending = usage.pending(department.name).get(ResourceName.CPU) / 1000.0;
    double share = requireNonNull(shares.get(department.name)).fairShare().get(QueueResource.CPU).doubleValue() / 1000;
    department.samples.add(new Sample(used + pending, share, used));
  }

  @Override
  public void divided(Map<String, QueueShare> result) {
    shares = result;
  }

  @Override
  public void reclaimed(Reclaim reclaim) {
    reclaim.victims().forEach(victim -> victims.merge(victim.queue(), 1, Integer::sum));
  }

  private String table() {
    var table = new StringBuilder("| department | quota | weight | requested | share | got | of its share | pods reclaimed from it |\n");
    table.append("|---".repeat(8)).append("|\n");
    for (Department each : departments) {
      double share = each.coreHours(Sample::share);
      double got = each.coreHours(Sample::used);
      table.append(String.format(Locale.ROOT, "| %s | %d | %d | %,.0f | %,.0f | %,.0f | %.0f %% | %d |%n", each.name, each.quota,
          each.weight, each.coreHours(Sample::requested), share, got, 100 * got / share, victims.getOrDefault(each.name, 0)));
    }
    return table.toString();
  }
}
