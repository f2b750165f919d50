package io.berth.opsche;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.internal.PluginExceptions;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.internal.Enforcer;
import io.berth.opsche.internal.RateWait;
import io.berth.opsche.internal.trigger.Trigger;
import io.berth.opsche.snapshot.internal.Outages;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.opsche.solver.Solver;
import io.berth.opsche.solver.internal.Planner;
import io.berth.services.internal.SchedulerServices;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts that the plugins of all profiles share, so that a scheduler has at most one run and one active plan. */
record SharedParts(
    OpscheArgs args, Set<String> profiles, SnapshotReader reader, Enforcer enforcer, Trigger trigger, List<PlanObserver> observers,
    Submissions submissions) {
  private static final Logger LOG = LoggerFactory.getLogger(SharedParts.class);

  /** Adds the handle's profile. The first profile's solver serves all of them, and each observer follows all runs. */
  @SuppressWarnings("ReferenceEquality") // equal observers still keep separate records
  static SharedParts join(Handle handle, OpscheArgs args, Solver solver, PlanObserver observer, Outages outages) {
    SharedParts parts = handle.shared(SharedParts.class, () -> create(handle, args, solver, observer, outages));
    if (!parts.args.equals(args)) {
      throw new IllegalArgumentException(
          "profile " + handle.profileName() + " gives " + Opsche.NAME + " other arguments than " + String.join(", ", parts.profiles)
              + "; all profiles share one planner, so give them the same arguments");
    }
    parts.profiles.add(handle.profileName());
    if (observer != PlanObserver.NONE && parts.observers.stream().noneMatch(known -> known == observer)) {
      parts.observers.add(observer);
    }
    return parts;
  }

  private static SharedParts create(Handle handle, OpscheArgs args, Solver solver, PlanObserver observer, Outages outages) {
    if (!handle.featureGates().enabled(FeatureGates.DRA_PREEMPTION)) {
      LOG.warn("{} moves no pod that has a resource claim; enable the feature gate DRAPreemption to allow it", Opsche.NAME);
    }
    SchedulerServices services = SchedulerServices.of(handle);
    Set<String> profiles = new LinkedHashSet<>();
    SnapshotReader reader = new SnapshotReader(handle, profiles::contains, args.movable(), outages);
    if (args.protectServices()) {
      reader.protectServices();
    }
    List<PlanObserver> observers = new CopyOnWriteArrayList<>(List.of(observer));
    PlanObserver all = event -> observers.forEach(each -> PluginExceptions.run(Opsche.NAME, "its observer", () -> each.changed(event)));
    Enforcer enforcer = Enforcer.create(handle, args, new Planner(handle, reader, solver), all);
    var rateWait = new RateWait();
    Trigger trigger = Trigger.create(handle, services, args, reader, enforcer, rateWait);
    var submissions =
        new Submissions(handle, services.engine, services.protectionEnds, services.room, args, reader, enforcer, trigger, rateWait);
    observers.add(submissions);
    return new SharedParts(args, profiles, reader, enforcer, trigger, observers, submissions);
  }
}
