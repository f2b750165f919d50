package io.berth.benchmarks.plans;

import static io.berth.benchmarks.plans.Cluster.NONE;

import com.google.ortools.Loader;
import com.google.ortools.sat.BoolVar;
import com.google.ortools.sat.CpModel;
import com.google.ortools.sat.CpSolver;
import com.google.ortools.sat.CpSolverStatus;
import com.google.ortools.sat.IntVar;
import com.google.ortools.sat.LinearArgument;
import com.google.ortools.sat.LinearExpr;
import com.google.ortools.sat.LinearExprBuilder;
import io.berth.benchmarks.plans.Cluster.Pod;
import io.berth.benchmarks.plans.Cluster.Size;
import io.berth.benchmarks.plans.Cluster.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The product's objective as a CP-SAT model that shares no code with the product: as many placed pods or free nodes as possible, with any
 * number of moves, while every running pod keeps a node. Interchangeable pods share one counter on each node, which makes the model much
 * smaller than that of {@code --solver cpsat}. All the time goes into this objective and none into saving moves.
 */
final class ReferenceModel {
  private static final int WORKERS = 4;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String METHOD = "counting model with " + WORKERS + " workers for " + LIMIT.toSeconds() + " s of processor time";

  /** The outcome of a run: the objective's value in the best solution, and the proven limit of that value. */
  record Result(String instance, String method, String status, long value, long bound, long cpuMillis) {}

  /** The sums of one node. */
  private record Load(LinearExprBuilder cpu, LinearExprBuilder memory, LinearExprBuilder pods, LinearExprBuilder gpus,
      List<LinearExprBuilder> shares) {
    void add(LinearArgument count, Size size) {
      cpu.addTerm(count, size.cpu());
      memory.addTerm(count, size.memory());
      pods.add(count);
      gpus.addTerm(count, (long) size.gpus() * size.share());
    }
  }

  private final Cluster cluster;
  private final CpModel model;
  private final List<Load> loads = new ArrayList<>();
  private final LinearExprBuilder gain = LinearExpr.newBuilder();

  private ReferenceModel(Cluster cluster) {
    this.cluster = cluster;
    model = new CpModel();
    cluster.nodes().forEach(node -> loads.add(new Load(LinearExpr.newBuilder(), LinearExpr.newBuilder(), LinearExpr.newBuilder(),
        LinearExpr.newBuilder(), Stream.generate(LinearExpr::newBuilder).limit(cluster.sharedGpus() ? node.gpus() : 0).toList())));
    Map<Object, List<Workload>> groups = new LinkedHashMap<>();
    for (Workload each : cluster.workloads()) {
      boolean alone = each.apart() || each.budget() != NONE;
      Object key = alone ? groups.size() : List.of(each.size(), each.zone(), each.bare());
      groups.computeIfAbsent(key, absent -> new ArrayList<>()).add(each);
    }
    groups.values().forEach(group -> addGroup(group.get(0), group.stream().flatMap(each -> each.pods().stream()).toList()));
    for (int node = 0; node < loads.size(); node++) {
      addLimits(node);
    }
    model.maximize(gain);
  }

  /** Solves until the result is proven or the process has used the limit's processor time, whatever else the machine does. */
  static Result solve(Cluster cluster) {
    Loader.loadNativeLibraries();
    CpModel model = new ReferenceModel(cluster).model;
    var solver = new CpSolver();
    solver.getParameters().setNumWorkers(WORKERS).setCatchSigintSignal(false).setMaxPresolveIterations(1).setCpModelProbingLevel(0);
    Duration start = processorTime();
    ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
    var _ = watch.scheduleAtFixedRate(() -> {
      if (processorTime().minus(start).compareTo(LIMIT) >= 0) {
        solver.stopSearch();
      }
    }, 0, 200, TimeUnit.MILLISECONDS);
    try {
      CpSolverStatus status = solver.solve(model);
      return new Result(cluster.name(), METHOD, status.name(), Math.round(solver.objectiveValue()),
          Math.round(solver.bestObjectiveBound()), processorTime().minus(start).toMillis());
    } finally {
      watch.shutdownNow();
    }
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private void addGroup(Workload group, List<Pod> pods) {
    long pending = pods.stream().filter(pod -> pod.node() == NONE).count();
    long running = pods.size() - pending;
    IntVar placed = hinted(pending, 0);
    gain.add(placed);
    LinearExprBuilder total = LinearExpr.newBuilder();
    LinearExprBuilder staying = LinearExpr.newBuilder();
    for (int node = 0; node < loads.size(); node++) {
      int at = node;
      List<Pod> residents = pods.stream().filter(pod -> pod.node() == at).toList();
      if (group.bare() || !group.allows(cluster.nodes().get(node))) {
        loads.get(node).add(LinearExpr.constant(residents.size()), group.size());
        total.add(residents.size());
        continue;
      }
      IntVar count = hinted(group.apart() ? 1 : pods.size(), residents.size());
      loads.get(node).add(count, group.size());
      total.add(count);
      if (group.budget() != NONE && !residents.isEmpty()) {
        IntVar stay = hinted(residents.size(), residents.size());
        model.addLessOrEqual(stay, count);
        staying.add(stay);
      }
      if (cluster.sharedGpus() && group.size().gpus() > 0) {
        addShares(group.size(), count, residents, pods.size(), loads.get(node).shares());
      }
    }
    model.addEquality(total, LinearExpr.affine(placed, 1, running));
    if (group.budget() != NONE) {
      model.addGreaterOrEqual(staying, running - group.budget());
    }
  }

  /** The pods may use any of the node's GPUs. That favours the reference, since a real pod that stays keeps its GPU. */
  private void addShares(Size size, IntVar count, List<Pod> residents, int most, List<LinearExprBuilder> shares) {
    LinearExprBuilder served = LinearExpr.newBuilder();
    for (int gpu = 0; gpu < shares.size(); gpu++) {
      int index = gpu;
      long now = residents.stream().filter(pod -> pod.gpus().contains(index)).count();
      IntVar users = hinted(Math.min(most, Cluster.WHOLE_GPU / size.share()), now);
      served.add(users);
      shares.get(gpu).addTerm(users, size.share());
    }
    model.addEquality(served, LinearExpr.term(count, size.gpus()));
  }

  private void addLimits(int index) {
    Cluster.Node node = cluster.nodes().get(index);
    Load load = loads.get(index);
    LinearArgument kept = LinearExpr.constant(1);
    if (cluster.fewestNodes()) {
      BoolVar used = model.newBoolVar("");
      model.addHint(used, 1);
      gain.add(1).addTerm(used, -1);
      kept = used;
    }
    model.addLessOrEqual(load.cpu(), LinearExpr.term(kept, node.cpu()));
    model.addLessOrEqual(load.memory(), LinearExpr.term(kept, node.memory()));
    model.addLessOrEqual(load.pods(), LinearExpr.term(kept, Cluster.MAX_PODS));
    model.addLessOrEqual(load.gpus(), LinearExpr.term(kept, (long) node.gpus() * Cluster.WHOLE_GPU));
    load.shares().forEach(shares -> model.addLessOrEqual(shares, Cluster.WHOLE_GPU));
  }

  private IntVar hinted(long most, long now) {
    IntVar variable = model.newIntVar(0, most, "");
    model.addHint(variable, now);
    return variable;
  }
}
