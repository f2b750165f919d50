package io.berth.dynamicresources.nomination;

import io.berth.dynamicresources.claims.ClaimInfo;
import io.berth.dynamicresources.claims.ClaimListener;
import io.berth.framework.NodeChanges;
import io.berth.framework.NominationLoss;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stand-alone record of holds and victims' claims. Not thread-safe.
 *
 * @deprecated the plugin does not use this class. Read a scheduler's holds with {@link io.berth.dynamicresources.DeviceHolds}.
 * @hidden not API
 */
@Deprecated
public final class Nominations implements ClaimListener {

  /** What the scheduler knows of a claim. */
  public interface Knowledge {
    /** Whether the claim is booked: it has an allocation, or one is in flight. */
    boolean isBooked(String claimUid);

    /** Whether all consumers of the claim leave the node, given that these pods do. */
    boolean isLeftByAll(String claimUid, String node, Set<String> leaving);
  }

  /** Hears what is recorded, and what no longer is; it changes nothing. */
  public interface Observer {
    /**
     * A record comes, goes, or takes the place of another one of the same pod and node.
     *
     * @param loss why it goes; {@code null} when it is replaced, or never became a nomination
     */
    void changed(@Nullable ClaimNomination before, @Nullable ClaimNomination after, @Nullable NominationLoss loss);
  }

  /** Wakes pods where no event of the cluster does. */
  public interface News {
    /**
     * A claim that was to be released keeps its devices.
     *
     * @param untold whether a nomination was lost before and nobody was told, since the claim's release would have been told
     */
    void stays(String claimUid, boolean untold);

    /** No claims are to be released any more on the node that these pods are nominated to, since the last one is not released after all. */
    void mayPreempt(List<PodInfo> preemptors);
  }

  private final NominatedDevices holds;
  private final VictimClaims victims;
  private final Map<String, ClaimNomination> reserving = new LinkedHashMap<>();
  private final Map<String, Set<String>> expectedByNode = new HashMap<>();
  private final Set<String> quietNodes = new HashSet<>();

  /** Creates empty records. */
  public Nominations(Knowledge knowledge, NodeChanges changes, News news) {
    holds = new NominatedDevices(changes);
    victims = new VictimClaims((claim, node, pods) -> knowledge.isBooked(claim) && knowledge.isLeftByAll(claim, node, pods), changes);
    victims.onRemoval((claim, node, preemptor) -> {
      if (knowledge.isBooked(claim)) {
        news.stays(claim, quietNodes.remove(node));
      }
      if (outstanding(node).isEmpty()) {
        expectedByNode.remove(node);
        quietNodes.remove(node);
        if (knowledge.isBooked(claim)) {
          Stream<PodInfo> nominated = all().stream().filter(hold -> hold.node().equals(node)).map(ClaimNomination::pod);
          news.mayPreempt(nominated.filter(pod -> !pod.uid().equals(preemptor)).toList());
        }
      }
    });
  }

  /** Adds an observer. */
  public void addObserver(Observer observer) {
    holds.addListener(observer::changed);
  }

  /** Adds or replaces a hold. */
  public void put(ClaimNomination nomination) {
    holds.put(nomination);
  }

  /** Removes and returns a hold. */
  public @Nullable ClaimNomination remove(String podUid, String node, @Nullable NominationLoss loss) {
    return holds.remove(podUid, node, loss);
  }

  /** Returns the pod's hold on the node. */
  public @Nullable ClaimNomination find(String podUid, String node) {
    return holds.find(podUid, node);
  }

  /** Returns the pod's holds. */
  public Collection<ClaimNomination> of(String podUid) {
    return all().stream().filter(hold -> hold.pod().uid().equals(podUid)).toList();
  }

  /** Returns all holds. */
  public List<ClaimNomination> all() {
    return new ArrayList<>(holds.all());
  }

  /** Keeps a removed hold until Reserve is over. */
  public void beginReserving(ClaimNomination lost) {
    reserving.put(lost.pod().uid(), lost);
  }

  /** Removes and returns the hold that was kept for Reserve. */
  public @Nullable ClaimNomination endReserving(String podUid) {
    return reserving.remove(podUid);
  }

  /** Returns the holds that are kept for Reserve. */
  public List<ClaimNomination> reserving() {
    return List.copyOf(reserving.values());
  }

  /** Returns the recorded claim UIDs by node. */
  public Map<String, Set<String>> recorded() {
    return victims.recorded();
  }

  /** Returns whether nothing is recorded. */
  public boolean isEmpty() {
    return all().isEmpty() && recorded().isEmpty() && reserving.isEmpty();
  }

  /** Records a victim's claim. */
  public void expect(String node, String claimUid, Set<String> leaving, String preemptor) {
    victims.add(node, claimUid, leaving, preemptor);
    expectedByNode.computeIfAbsent(node, name -> new HashSet<>()).add(claimUid);
  }

  /** Undoes {@link #expect} for one preemptor. */
  public void spare(String node, String claimUid, String preemptor) {
    victims.cancel(node, claimUid, preemptor);
  }

  /** Records that a former victim uses its claims again. */
  public void comesBack(String podUid) {
    recorded().values().forEach(claims -> claims.forEach(claim -> victims.podReturned(claim, podUid)));
  }

  /** Sets the flag of the node's next {@link News#stays}. */
  public void keepQuiet(String node) {
    if (expectedByNode.containsKey(node)) {
      quietNodes.add(node);
    }
  }

  /** Records that a consumer has left the node without being bound. */
  public void takeBack(String node, String claimUid, String podUid) {
    victims.addUnboundPod(node, claimUid, podUid);
  }

  /** Returns whether the claim is settling and the pod left without being bound. */
  public boolean isOwedBy(String node, String claimUid, String podUid) {
    return victims.hasUnboundPod(node, claimUid, podUid);
  }

  /** Returns the UIDs of the node's settling claims. */
  public List<String> outstanding(String node) {
    return victims.settling(node);
  }

  /** Returns whether the claim was recorded on the pod's node, where claims are still settling. */
  public boolean isWaitingForMore(String podUid, String claimUid) {
    return of(podUid).stream()
        .anyMatch(hold -> expectedByNode.getOrDefault(hold.node(), Set.of()).contains(claimUid) && !outstanding(hold.node()).isEmpty());
  }

  @Override
  public void changed(@Nullable ClaimInfo before, @Nullable ClaimInfo after) {
    victims.changed(before, after);
  }

  @Override
  public void givenUp(String claimUid) {
    victims.givenUp(claimUid);
  }
}
