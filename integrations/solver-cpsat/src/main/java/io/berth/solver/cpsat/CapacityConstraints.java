package io.berth.solver.cpsat;

import com.google.ortools.sat.CpModel;
import com.google.ortools.sat.LinearArgument;
import com.google.ortools.sat.LinearExpr;
import com.google.ortools.sat.LinearExprBuilder;
import com.google.ortools.sat.Literal;
import io.berth.framework.resource.ResourceName;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.solver.cpsat.Variables.Arrival;
import io.berth.solver.cpsat.Variables.Host;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The packing constraints of one resource, and two kinds of redundant cuts that shorten proofs. */
final class CapacityConstraints {
  private final CpModel model;
  private final Variables variables;
  private final ResourceName resource;
  private final Map<SnapshotPod, Long> requests = new HashMap<>();
  /** The greatest common divisor of the pods' amounts. Counting in this unit is exact, and keeps sums of bytes small. */
  private final long unit;

  private CapacityConstraints(CpModel model, Variables variables, ResourceName resource) {
    this.model = model;
    this.variables = variables;
    this.resource = resource;
    unit = Math.max(1, variables.pods().stream()
        .flatMap(pod -> Stream.of(pod.pod().requests(), pod.pod().holds()))
        .map(amounts -> BigInteger.valueOf(amounts.get(resource)))
        .reduce(BigInteger.ZERO, BigInteger::gcd)
        .longValueExact());
  }

  static void add(CpModel model, Variables variables) {
    variables.pods().stream()
        .filter(pod -> !pod.arrivals().isEmpty())
        .flatMap(pod -> pod.pod().requests().names().stream())
        .distinct()
        .sorted()
        .forEach(resource -> new CapacityConstraints(model, variables, resource).addAll());
  }

  private void addAll() {
    LinearExprBuilder room = LinearExpr.newBuilder();
    for (Host host : variables.hosts()) {
      List<Arrival> arrivals = host.arrivals().stream().filter(arrival -> request(arrival.pod()) > 0).toList();
      long held = host.residents().stream().mapToLong(pod -> held(pod.pod())).sum();
      long reachable = held + arrivals.stream().mapToLong(arrival -> request(arrival.pod())).sum();
      long capacity = Math.min(reachable, host.node().allocatable().get(resource) / unit);
      if (capacity < reachable && !arrivals.isEmpty()) {
        addNode(host, arrivals, capacity - held);
      }
      Literal kept = variables.keptNodes().getOrDefault(variables.indexOf(host.node().name()), model.trueLiteral());
      long ofAgents = host.residents().stream().map(PodVariables::pod).filter(pod -> !pod.occupiesNode()).mapToLong(this::held).sum();
      room.add(ofAgents).addTerm(kept, Math.max(capacity, held) - ofAgents);
    }
    addPooledCut(room);
  }

  private void addNode(Host host, List<Arrival> arrivals, long free) {
    LinearExprBuilder growth = LinearExpr.newBuilder();
    host.residents().forEach(pod -> growth.addTerm(pod.stays().not(), -held(pod.pod())));
    arrivals.forEach(arrival -> growth.addTerm(arrival.chosen(), request(arrival.pod())));
    if (free >= 0) {
      model.addLessOrEqual(growth, free);
    } else { // an overcommitted node may stay so, as long as no pod adds to it
      Literal receives = model.newBoolVar("");
      arrivals.forEach(arrival -> model.addImplication(arrival.chosen(), receives));
      model.addLessOrEqual(growth, free).onlyEnforceIf(receives);
    }
    arrivals.stream()
        .filter(arrival -> arrival.pod().isPending() && request(arrival.pod()) > free)
        .forEach(arrival -> addDepartureCut(host, arrival, request(arrival.pod()) - free));
  }

  /** A pod that is larger than the free room needs departures. Without this, the linear relaxation spreads it over all nodes. */
  private void addDepartureCut(Host host, Arrival arrival, long missing) {
    LinearExprBuilder freed = LinearExpr.newBuilder();
    host.residents().forEach(pod -> freed.addTerm(pod.stays().not(), Math.min(missing, held(pod.pod()))));
    model.addGreaterOrEqual(freed, LinearExpr.term(arrival.chosen(), missing));
  }

  /** The placed pods fit in the sum of the nodes in use. */
  private void addPooledCut(LinearArgument room) {
    LinearExprBuilder load = LinearExpr.newBuilder();
    variables.pods().stream()
        .filter(pod -> pod.home() >= 0 || !pod.arrivals().isEmpty())
        .forEach(pod -> load.addTerm(pod.unplaced().not(), Math.min(request(pod.pod()), held(pod.pod()))));
    model.addLessOrEqual(load, room);
  }

  private long request(SnapshotPod pod) {
    return requests.computeIfAbsent(pod, absent -> pod.requests().get(resource) / unit);
  }

  private long held(SnapshotPod pod) {
    return pod.holds().get(resource) / unit;
  }
}
