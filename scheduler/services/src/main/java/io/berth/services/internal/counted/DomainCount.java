package io.berth.services.internal.counted;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.Snapshot;
import io.berth.framework.SnapshotDelta;
import io.berth.framework.SnapshotListener;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A counted resource with one pool for each value of a node label. A pod takes its amount from the pool of its node. */
final class DomainCount extends SharedCount implements SnapshotListener {
  private final NodeDomains domains;
  private final ToLongFunction<String> capacity;
  private final String label;
  private final Status full;
  private final Status tooSmall;
  private final Status outside;

  DomainCount(Handle handle, String name, String label, Function<PodInfo, Map<String, Long>> needs, ToLongFunction<String> capacity) {
    var ofNodes = new NodeDomains(label);
    super(handle, name, needs, ofNodes::assign);
    this.domains = ofNodes;
    this.capacity = capacity;
    this.label = label;
    this.full = Status.unschedulable(insufficient(ONLY_POOL));
    this.tooSmall = Status.unresolvable(insufficient(ONLY_POOL));
    this.outside = Status.unresolvable("node(s) had no label " + label + ", which " + name + " needs");
  }

  @Override
  public void changed(SnapshotDelta delta) {
    if (domains.follow(delta)) {
      domains.forgetDeletedExcept(use.nodesInUse());
      use.recountAll();
    }
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    long need = needs.requested(pod).getOrDefault(ONLY_POOL, 0L);
    if (need == 0 || isIgnored()) {
      return PreFilterDecision.skip();
    }
    Map<String, List<Shortage.Hold>> holds = holdsAgainst(pod);
    Map<String, Shortage> shortages = new HashMap<>();
    Map<String, Status> closed = new HashMap<>();
    for (String domain : domains.all()) {
      Long total = readCapacity(() -> capacity.applyAsLong(domain));
      if (total == null) {
        closed.put(domain, unreadable(label + "=" + domain));
      } else if (need > total) {
        closed.put(domain, tooSmall);
      } else {
        shortages.compute(domain, (same, none) -> shortage(pod, domain, need, total, holds.getOrDefault(domain, List.of())));
      }
    }
    state.write(dryRunKey, new DryRun(shortages, closed, Map.of()));
    return PreFilterDecision.allNodes();
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    String domain = domains.of(node);
    if (domain == null) {
      return outside;
    }
    DryRun dryRun = state.read(dryRunKey);
    Shortage shortage = dryRun.shortages().get(domain);
    return shortage != null && shortage.remainsWithout(dryRun.removed()) ? full : dryRun.closed().getOrDefault(domain, Status.SUCCESS);
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    List<ClusterEventWithHint<?>> events = new ArrayList<>(super.eventsToRegister());
    events.add(ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD, ActionType.UPDATE_NODE_LABEL).hint(this::ifDomainChanged));
    return List.copyOf(events);
  }

  private QueueingHint ifDomainChanged(PodInfo pod, @Nullable NodeInfo before, @Nullable NodeInfo after) {
    boolean isSame = before != null && after != null && Objects.equals(domains.of(before), domains.of(after));
    return isSame ? QueueingHint.QUEUE_SKIP : QueueingHint.QUEUE;
  }
}
