package io.berth.solver.cpsat;

import static java.util.Objects.requireNonNull;

import com.google.ortools.sat.CpModel;
import com.google.ortools.sat.IntVar;
import com.google.ortools.sat.LinearExpr;
import com.google.ortools.sat.LinearExprBuilder;
import com.google.ortools.sat.Literal;
import io.berth.opsche.snapshot.PodDevices;
import io.berth.opsche.snapshot.PodDevices.Demand;
import io.berth.solver.cpsat.Variables.Arrival;
import io.berth.solver.cpsat.Variables.Host;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The devices of a node. Equal requests are interchangeable, so one variable counts how many of them a device serves. */
final class DeviceConstraints {
  private DeviceConstraints() {}

  static void add(CpModel model, Host host) {
    Map<Demand, List<Literal>> requests = new LinkedHashMap<>();
    for (Arrival arrival : host.arrivals()) {
      arrival.pod().devices().demands().forEach(demand -> requests.computeIfAbsent(demand, key -> new ArrayList<>()).add(arrival.chosen()));
    }
    Map<Integer, LinearExprBuilder> growth = new TreeMap<>();
    requests.forEach((demand, literals) -> {
      LinearExpr arriving = LinearExpr.sum(literals.toArray(Literal[]::new));
      LinearExprBuilder served = LinearExpr.newBuilder();
      for (int device : host.node().devices().keySet()) {
        if (demand.share(device) != Demand.UNSUITABLE) {
          IntVar users = model.newIntVar(0, literals.size(), "");
          model.addLessOrEqual(users, arriving); // the devices of one request are distinct
          served.add(users);
          growth.computeIfAbsent(device, key -> LinearExpr.newBuilder()).addTerm(users, demand.share(device));
        }
      }
      model.addEquality(served, LinearExpr.term(arriving, demand.count()));
    });
    List<Map<Integer, Integer>> counters =
        host.node().counters().stream().filter(draws -> !Collections.disjoint(draws.keySet(), growth.keySet())).toList();
    counters.forEach(draws -> draws.keySet().forEach(device -> growth.computeIfAbsent(device, key -> LinearExpr.newBuilder())));
    growth.forEach((device, shares) -> {
      host.residents().forEach(pod -> shares.addTerm(pod.stays().not(), -pod.pod().devices().held().getOrDefault(device, 0)));
      model.addLessOrEqual(shares, Math.max(0, free(host, device)));
    });
    Map<Integer, Literal> inUse = new TreeMap<>();
    for (Map<Integer, Integer> draws : counters) {
      LinearExprBuilder drawn = LinearExpr.newBuilder();
      draws.forEach((device, share) -> drawn.addTerm(
          inUse.computeIfAbsent(device, key -> isInUse(model, requireNonNull(growth.get(key)), free(host, key))), share));
      // A counter that is overdrawn already must not make the model infeasible.
      long now =
          draws.entrySet().stream().filter(draw -> free(host, draw.getKey()) < PodDevices.WHOLE).mapToLong(Map.Entry::getValue).sum();
      model.addLessOrEqual(drawn, Math.max(now, PodDevices.WHOLE));
    }
  }

  /** Returns a literal that can be false only if the device is wholly free after the plan. */
  private static Literal isInUse(CpModel model, LinearExprBuilder growth, int free) {
    Literal inUse = model.newBoolVar("");
    model.addLessOrEqual(growth, (long) free - PodDevices.WHOLE).onlyEnforceIf(inUse.not());
    return inUse;
  }

  private static int free(Host host, int device) {
    return host.node().devices().getOrDefault(device, 0);
  }
}
