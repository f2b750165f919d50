package io.berth.queues.internal.search;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.room.AwaitedEvents;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The plugins that have stood in the way of one search. A job that finds no victims is retried at their events, and its message names the
 * filters among them. Free room, the order of jobs and the queues themselves are left out, since their changes start a search anyway.
 */
public final class RefusingPlugins {
  private static final Set<RejectionKind> ALWAYS_FOLLOWED = Set.of(RejectionKind.RESOURCES, RejectionKind.CLOSED_NODE,
      RejectionKind.NODE_SELECTION, RejectionKind.QUEUE, RejectionKind.PRECEDENCE, RejectionKind.PLAN);

  /** A rejection of this kind only says that too few victims were gone. */
  private static final Set<RejectionKind> LACK_OF_ROOM = Set.of(RejectionKind.DEVICES, RejectionKind.PORTS);

  private final Handle handle;
  private final AwaitedEvents awaitedEvents;
  private final RejectionKinds kinds;
  private final Set<String> plugins = new TreeSet<>();
  private final Map<String, Status> withoutVictims = new TreeMap<>();

  public RefusingPlugins(Handle handle, RejectionKinds kinds, AwaitedEvents awaitedEvents) {
    this.handle = handle;
    this.awaitedEvents = awaitedEvents;
    this.kinds = kinds;
  }

  /** Returns an empty record for another search. */
  RefusingPlugins fresh() {
    return new RefusingPlugins(handle, kinds, awaitedEvents);
  }

  /** Notes a node's status with all pods in place. */
  public void addFilter(Status status) {
    if (status.isRejected() && status.plugin() != null) {
      addFilter(status.plugin());
    }
  }

  /** Notes a plugin to which the failure of a gang's search is attributed. */
  void addFilter(String plugin) {
    if (!ALWAYS_FOLLOWED.contains(kinds.kindOf(plugin))) {
      plugins.add(plugin);
    }
  }

  /** Notes a node's status after its victims have left. */
  void addFilterWithoutVictims(Status status) {
    addFilter(status);
    String plugin = status.plugin();
    if (status.isRejected() && plugin != null && plugins.contains(plugin) && !LACK_OF_ROOM.contains(kinds.kindOf(status))) {
      withoutVictims.putIfAbsent(plugin, status);
    }
  }

  /** Notes the plugins whose rules have protected a victim, or have kept the job from evicting. */
  public void addRules(VictimRules rules) {
    rules.refusedBy().stream().filter(name -> !name.equals(PluginNames.QUEUE_CAPACITY) && !name.equals(PluginNames.FAIR_SHARE))
        .forEach(plugins::add);
  }

  /** Notes that possible victims run outside of the job's node pool. A node's new label starts a round, but no preemption. */
  public void addNodePool() {
    plugins.add(PluginNames.QUEUE_CAPACITY);
  }

  /** Returns one rejection of each filter that has refused a node although its victims were gone. */
  public List<Status> filters() {
    return List.copyOf(withoutVictims.values());
  }

  /** Has the job retried at the next event for which one of these plugins would requeue it. A search in a trial leaves no such trace. */
  public void retryAtTheirEvents(List<PodInfo> job) {
    if (!plugins.isEmpty() && !handle.planning().isInTrial()) {
      job.forEach(pod -> awaitedEvents.add(pod, plugins));
    }
  }

  @Override
  public String toString() {
    return plugins.isEmpty() ? "no plugin" : String.join(", ", plugins);
  }
}
