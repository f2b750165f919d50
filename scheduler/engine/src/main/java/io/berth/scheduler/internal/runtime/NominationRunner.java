package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.Plugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.RefusedNomination;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a profile's NominationExtensions and VictimExtensions, and keeps prepared data until the nomination is added.
 *
 * <p>Source: pkg/scheduler/framework/runtime/nomination_extensions.go, v1.38.0-rc.0.
 */
public final class NominationRunner {

  private record Prepared(String nodeName, Map<String, Object> dataByPlugin) {}

  private final List<NominationExtensions> nominationPlugins;
  private final List<VictimExtensions> victimPlugins;
  private final Map<String, Prepared> preparedByPod = new HashMap<>();

  NominationRunner(ProfilePlugins profile) {
    nominationPlugins = profile.nominationExtensions();
    victimPlugins = profile.victimExtensions();
  }

  /** Prepares a nomination without victims, unless a preemption has prepared it. */
  public Status prepareIfAbsent(CycleState state, PodInfo pod, String nodeName) {
    return prepared(pod, nodeName) == null ? prepare(state, pod, nodeName, List.of()) : Status.SUCCESS;
  }

  /** Prepares a nomination, and returns the first failure. All plugins are called even after a failure. */
  Status prepare(CycleState state, PodInfo pod, String nodeName, List<PodInfo> victims) {
    Map<String, Object> data = new HashMap<>();
    preparedByPod.put(pod.uid(), new Prepared(nodeName, data));
    Status status = runAll(
        nominationPlugins,
        "PrepareNomination",
        plugin -> data.put(plugin.name(), plugin.prepareNomination(state, pod, nodeName, victims)));
    for (NominationExtensions plugin : nominationPlugins) {
      if (status.isSuccess() && data.get(plugin.name()) instanceof RefusedNomination refused) {
        return Status.unschedulable(refused.reason()).withPlugin(plugin.name());
      }
    }
    return status;
  }

  private @Nullable Prepared prepared(PodInfo pod, String nodeName) {
    Prepared prepared = preparedByPod.get(pod.uid());
    return prepared != null && prepared.nodeName.equals(nodeName) ? prepared : null;
  }

  /** Drops the data that was prepared for the pod. */
  public void discardPrepared(PodInfo pod) {
    preparedByPod.remove(pod.uid());
  }

  /** Adds a nomination. A repeated nomination to the same node is added only if it was prepared again. */
  public void addNomination(PodInfo pod, String nodeName, boolean repeated) {
    Prepared prepared = prepared(pod, nodeName);
    if (prepared != null || !repeated) {
      preparedByPod.remove(pod.uid(), prepared);
      Map<String, Object> data = prepared == null ? Map.of() : prepared.dataByPlugin;
      runAll(nominationPlugins, "AddNomination", plugin -> plugin.addNomination(pod, nodeName, data.get(plugin.name())));
    }
  }

  void removeNomination(PodInfo pod, String nodeName, NominationLoss loss) {
    runAll(nominationPlugins, "RemoveNomination", plugin -> plugin.removeNomination(pod, nodeName, loss));
  }

  void assumeVictim(PodInfo victim) {
    runAll(victimPlugins, "AssumeVictim", plugin -> plugin.assumeVictim(victim));
  }

  List<String> unreleased(PodInfo victim) {
    List<String> all = new ArrayList<>();
    runAll(victimPlugins, "Unreleased", plugin -> all.addAll(plugin.unreleased(victim)));
    return all;
  }

  /** Returns {@link VictimExtensions#departedPods} of all plugins. */
  public List<PodInfo> departedPods(Set<String> nodeNames) {
    List<PodInfo> all = new ArrayList<>();
    runAll(victimPlugins, "DepartedPods", plugin -> all.addAll(plugin.departedPods(nodeNames)));
    return all;
  }

  void forgetVictims(PodInfo pod, String nodeName, List<PodInfo> victims) {
    runAll(victimPlugins, "ForgetVictims", plugin -> plugin.forgetVictims(pod, nodeName, victims));
  }

  PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nodeName) {
    for (VictimExtensions plugin : victimPlugins) {
      PreemptionEligibility eligibility;
      try {
        eligibility = PluginFailure.answer(plugin.podEligibleToPreempt(pod, nodeName));
      } catch (Exception e) {
        eligibility = PreemptionEligibility.notEligible("plugin " + plugin.name() + " failed: " + PluginFailure.of(plugin.name(), e).message());
      }
      if (eligibility instanceof PreemptionEligibility.NotEligible not) {
        return not.plugin() == null ? new PreemptionEligibility.NotEligible(not.reason(), plugin.name(), not.until()) : not;
      }
    }
    return PreemptionEligibility.ELIGIBLE;
  }

  private static <P extends Plugin> Status runAll(List<P> plugins, String step, Consumer<P> call) {
    Status result = Status.SUCCESS;
    for (P plugin : plugins) {
      try {
        call.accept(plugin);
      } catch (Exception e) {
        Status failure = PluginFailure.of(plugin.name(), e);
        if (result.isSuccess()) {
          result = PluginFailure.wrap("running " + step + " of plugin \"" + plugin.name() + "\"", failure, plugin.name());
        }
      }
    }
    return result;
  }
}
