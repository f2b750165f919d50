package io.berth.services.internal.room;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.planning.Trial;
import io.berth.framework.planning.TrialExtensions;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.selector.Selector;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one verdict on whether a job would start. Searches guess where a job can go, and ask here before they hold room or evict a pod.
 *
 * <p>It is one trial with all plugins on. The pods that leave are taken out, each member passes PreEnqueue, and the members take their
 * nodes as in their cycle: within the bounds of their queues, with their gang's minimum and topology, through Filter, and with devices.
 */
public final class StartCheck {
  /** The steps that only the trials of an engine have. */
  public interface EngineTrial extends Trial {
    /** Runs the PreEnqueue plugins of the pod's profile, up to the first refusal. */
    Status preEnqueue(PodInfo pod);

    /** Puts a pod that only the {@link CustomLimits} have judged on the node which it names. It gets no devices or volumes. */
    Status placeForCustomPlugins(CycleState state, PodInfo placed);

    /** Frees the claims and volumes of a pod that has left the node which it names. */
    void release(PodInfo departed);
  }

  private StartCheck() {}

  /**
   * Returns success, or the first obstacle.
   *
   * @param job the pods that start together, each with its node; or one pod with a deferred resize
   * @param view has the pods that leave first, or have just left
   */
  public static Status wouldStart(Handle handle, List<PodInfo> job, TrialView view) {
    return view.trial(handle, trial -> {
      PodInfo first = job.get(0);
      if (first.resizeDeferred()) {
        return trial.fits(first, first.nodeName());
      }
      job.forEach(trial::remove); // the members' own nominations are not in their way
      Status gate = admit(trial, job);
      if (!gate.isSuccess()) {
        return gate;
      }
      PodGroupState gang = GangLookup.gangOf(handle.podGroups(), first);
      Status fit = gang != null ? gang.fits(trial, job) : all(job, pod -> trial.place(pod.withNodeName(""), pod.nodeName()));
      return fit.isRejected() && awaitsOnlyRelease(handle, trial, job, fit, view.gone()) ? Status.SUCCESS : fit;
    });
  }

  /**
   * As {@link #wouldStart}, counting also on the pods that are leaving anyway: first on those of the job's nodes, and then on all. The
   * {@link SpreadWinners} start before the job.
   *
   * @param await is called with each leaving pod if the job needs those of other nodes, as it does under a limit
   */
  public static Status wouldStartAfterLeaving(Handle handle, List<PodInfo> job, TrialView withoutVictims, Consumer<PodInfo> await) {
    SpreadWinners earlier = SpreadWinners.before(handle, job);
    earlier.victims().forEach(await);
    TrialView view = earlier.startedIn(withoutVictims);
    Set<String> nodes = job.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    List<PodInfo> leaving = RoomTracker.of(handle).leavingPods();
    List<PodInfo> here = leaving.stream().filter(pod -> nodes.contains(pod.nodeName())).toList();
    Status verdict = wouldStart(handle, job, view.without(here));
    boolean countsOthers = job.stream().anyMatch(pod -> pod.hasAffinity() || !pod.topologySpreadConstraints().isEmpty());
    if ((verdict.isSuccess() && !countsOthers) || here.size() == leaving.size()) {
      return verdict;
    }
    if (!verdict.isSuccess()) {
      leaving.forEach(await);
      return wouldStart(handle, job, view.without(leaving));
    }

    // A pod that leaves another node can raise a skew, or end an affinity. An earlier winner may need any of them gone to start.
    Predicate<PodInfo> matters = earlier.isEmpty() ? mayBeCountedBy(job).or(pod -> nodes.contains(pod.nodeName())) : pod -> true;
    List<PodInfo> gone = leaving.stream().filter(matters).toList();
    Status later = gone.size() == here.size() ? verdict : wouldStart(handle, job, view.without(gone));
    RoomTracker.of(handle).held().shortcutCheck()
        .expectSame("the start of pod " + job.get(0).key() + " without the leaving pods", later.isSuccess(),
            () -> wouldStart(handle, job, view.without(leaving).assuming(Assumption.ONLY_A_CHECK).chargedTo(steps -> {})).isSuccess());
    return later;
  }

  /** Selects the pods, of any namespace, whose labels match a hard spread constraint or a required affinity of the job. */
  private static Predicate<PodInfo> mayBeCountedBy(List<PodInfo> job) {
    if (job.stream().anyMatch(member -> member.topologySpreadConstraints().isEmpty())) {
      return pod -> true; // only the plugin knows what the default constraints of its profile count
    }
    Stream<Selector> ofSpread = job.stream().flatMap(SpreadWinners::hardConstraints).map(SpreadConstraint::mergedSelector);
    Stream<Selector> ofAffinity = job.stream().flatMap(pod -> pod.requiredAffinityTerms().stream()).map(AffinityTerm::selector);
    List<Selector> selectors = Stream.concat(ofSpread, ofAffinity).distinct().toList();
    return pod -> selectors.stream().anyMatch(selector -> selector.matches(pod.labels()));
  }

  /**
   * Returns whether a waiting job would start on any nodes without victims: success, a rejection, or an {@linkplain UndecidedNodes
   * undecided} status.
   *
   * @param gang the job's pod group, or {@code null} if its pods are placed one by one
   * @param view has the pods that leave anyway
   */
  public static Status withoutVictims(Handle handle, List<PodInfo> job, @Nullable PodGroupState gang, TrialView view) {
    return view.trial(handle, trial -> placeWithoutVictims(trial, job, gang).status());
  }

  /** As {@link #withoutVictims}, in a trial that has begun, and with the nodes that the pods get. */
  public static PodGroupFit placeWithoutVictims(Trial trial, List<PodInfo> job, @Nullable PodGroupState gang) {
    Status gate = admit(trial, job);
    if (!gate.isSuccess()) {
      return new PodGroupFit(gate, List.of(), "");
    }
    if (gang != null) {
      return gang.search(trial, job, node -> 0);
    }
    List<PodInfo> placed = new ArrayList<>();
    Status status = all(job, pod -> placeAnywhere(trial, pod, placed));
    return new PodGroupFit(status, placed, "");
  }

  private static Status placeAnywhere(Trial trial, PodInfo pod, List<PodInfo> placed) {
    Status failure = Status.unschedulable("no node fits");
    for (Map.Entry<String, Status> node : trial.fits(pod, trial.snapshot().nodes().stream().map(NodeInfo::name).toList()).entrySet()) {
      if (node.getValue().isSuccess()) {
        placed.add(pod.withNodeName(node.getKey()));
        return trial.place(pod, node.getKey());
      }
      failure = UndecidedNodes.isUndecided(node.getValue()) ? node.getValue() : failure;
    }
    return failure;
  }

  /** Returns success if each pod of the job passes PreEnqueue in the trial, or else the first refusal. */
  public static Status admit(Trial trial, List<PodInfo> job) {
    return trial instanceof EngineTrial engine ? all(job, pod -> engine.preEnqueue(pod.withNodeName(""))) : Status.SUCCESS;
  }

  /** Takes the pods out of a trial, with the resources that outlast those which have left already. */
  public static void vacate(Handle handle, Trial trial, Collection<PodInfo> gone) {
    for (PodInfo pod : gone) {
      if (LivePods.latest(handle, pod) == null && trial instanceof EngineTrial engine) {
        engine.release(pod);
      } else {
        trial.remove(pod);
      }
    }
  }

  /** A plugin that takes no part in trials cannot free what departed pods still hold, so its rejection does not count then. */
  private static boolean awaitsOnlyRelease(Handle handle, Trial trial, List<PodInfo> job, Status fit, Collection<PodInfo> gone) {
    List<VictimExtensions> plugins = handle.runner().victimExtensions().stream().filter(it -> !(it instanceof TrialExtensions)).toList();
    List<PodInfo> departed = plugins.isEmpty() ? List.of() : gone.stream().filter(pod -> LivePods.latest(handle, pod) == null).toList();
    if (departed.isEmpty()) {
      return false;
    }
    Status rejection = fit.plugin() != null ? fit : firstRejectionOfMember(trial, job);
    return rejection.isRejected() && plugins.stream().filter(plugin -> CustomReleases.mayHaveCaused(handle, plugin, rejection))
        .anyMatch(plugin -> plugin.name().equals(rejection.plugin()) || !CustomReleases.unreleased(plugin, departed).isEmpty());
  }

  /** The status of a gang names no plugin, so its members are asked one by one. */
  private static Status firstRejectionOfMember(Trial trial, List<PodInfo> gang) {
    gang.forEach(trial::remove);
    return all(gang, pod -> trial.fits(pod.withNodeName(""), pod.nodeName()));
  }

  private static Status all(List<PodInfo> pods, Function<PodInfo, Status> step) {
    return pods.stream().map(step).filter(status -> !status.isSuccess()).findFirst().orElse(Status.SUCCESS);
  }
}
