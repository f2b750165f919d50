package io.berth.scheduler.internal.cycle;

import io.berth.framework.CycleState;
import io.berth.framework.NominationExtensions;
import io.berth.framework.Plugin;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.QueueSortPlugin;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.scheduler.internal.queue.Rejection;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.base.FailureSigner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Computes the signatures by which the scheduling queue lets one failed attempt stand for those of equal pods. */
final class FailureSignatures {
  /** Freed room is compared with all members for each leader, so that more leaders would cost more than a cycle. */
  private static final int MOST_LEADERS_OF_A_GANG = 8;

  private final CycleContext context;
  /** By profile and name. Empty for a profile whose failures have no signatures. */
  private final Map<String, Map<String, FailureSigner>> signers = new HashMap<>();

  FailureSignatures(CycleContext context) {
    this.context = context;
  }

  /** Returns whether the queue wants a signature, and whether the plugins that have a part in this failure can give one. */
  boolean mayHaveOne(ProfileRunner profile, CycleFailure failure) {
    Rejection by = failure.rejection();
    return context.queue().wantsSignatures() && !by.isEmpty() && by.pendingPlugins().isEmpty()
        && (areSigners(profile, by) || (context.queue().wantsUniqueSignatures() && !signersOf(profile).isEmpty()));
  }

  private boolean areSigners(ProfileRunner profile, Rejection by) {
    return signersOf(profile).keySet().containsAll(by.unschedulablePlugins());
  }

  private Map<String, FailureSigner> signersOf(ProfileRunner profile) {
    return signers.computeIfAbsent(profile.name(), name -> {
      Map<String, FailureSigner> byName = new LinkedHashMap<>();
      if (profile.plugins().all().stream().filter(FailureSignatures::decidesBeyondFilter).allMatch(FailureSigner.class::isInstance)) {
        profile.plugins().of(FailureSigner.class).forEach(plugin -> byName.put(plugin.name(), plugin));
      }
      return byName;
    });
  }

  /** Such a plugin can help one of two pods that Filter treats alike, without having rejected the other. */
  private static boolean decidesBeyondFilter(Plugin plugin) {
    return plugin instanceof QueueSortPlugin || plugin instanceof PostFilterPlugin || plugin instanceof PodGroupPostFilterPlugin
        || plugin instanceof PreemptionExtensions || plugin instanceof NominationExtensions;
  }

  /**
   * Returns the signature of one pod whose state has passed PreFilter, or {@code null}. Room that is made for a pod sets it apart.
   * If a filter cannot tell which pods it treats alike, the signature only says that this pod would fail again.
   *
   * @param before the rejection before PostFilter. It is part of the signature so that a new reason reaches the conditions of all pods
   */
  @Nullable Object of(ProfileRunner profile, CycleState state, PodInfo pod, Rejection before) {
    if (pod.resizeDeferred() || !pod.nominatedNodeName().isEmpty() || context.queue().nominator().nominatedNode(pod.uid()) != null
        || context.room().reservationOf(pod) != null || context.room().isStopped(pod)) {
      return null;
    }
    List<@Nullable Object> parts = new ArrayList<>(List.of(profile.name(), pod.priority(), before));
    Object ofFilters = areSigners(profile, before) ? profile.signatureOfFilterPlugins(state, pod) : null;
    parts.add(ofFilters == null && context.queue().wantsUniqueSignatures() ? pod.uid() : ofFilters);
    parts.add(context.room().precedence().signatureOf(pod));
    for (FailureSigner plugin : signersOf(profile).values()) {
      parts.add(signatureBy(plugin, state, pod));
    }
    return parts.contains(null) ? null : new Signature(parts, parts.hashCode());
  }

  /**
   * Returns by UID the signatures of the members of a gang that has no placed member, or none.
   *
   * <p>The hints of the plugins that have rejected equal pods are called only for their leader. So a member's signature has two parts: that
   * of the whole gang, and the member's own for those plugins. For example, a node loses the last taint that a gang's workers do not
   * tolerate. The hint skips the gang's head, which has no tolerations, so the workers need a leader of their own.
   *
   * <p>If a plugin without signatures has rejected the gang, its answer for one member may depend on the nodes of the others. Such a gang
   * has no signatures.
   */
  Map<String, Object> ofGang(SearchTrial trial, List<PodInfo> members, Rejection before) {
    List<Object> parts = new ArrayList<>();
    Map<String, Object> byUid = new HashMap<>();
    for (PodInfo member : members) {
      ProfileRunner profile = trial.runnerOf(member);
      var state = new CycleState();
      boolean passes = areSigners(profile, before) && profile.runPreFilterPlugins(state, member, trial.snapshot()).status().isSuccess();
      Object own = passes ? of(profile, state, member, before) : null;
      Object ofRejectors = own == null ? null : ofRejectors(profile, state, member, before);
      if (own == null || ofRejectors == null) {
        return Map.of();
      }
      parts.add(own);
      byUid.put(member.uid(), ofRejectors);
    }
    if (byUid.values().stream().distinct().count() > MOST_LEADERS_OF_A_GANG) {
      return Map.of();
    }
    var whole = new Signature(parts, parts.hashCode());
    byUid.replaceAll((uid, ofRejectors) -> List.of(whole, ofRejectors));
    return Collections.unmodifiableMap(byUid);
  }

  private @Nullable Object ofRejectors(ProfileRunner profile, CycleState state, PodInfo pod, Rejection by) {
    List<FailureSigner> rejectors =
        signersOf(profile).values().stream().filter(plugin -> by.unschedulablePlugins().contains(plugin.name())).toList();
    List<@Nullable Object> parts =
        new ArrayList<>(profile.signaturesOfFilterPlugins(state, pod, rejectors.stream().map(Plugin::name).toList()));
    rejectors.forEach(plugin -> parts.add(signatureBy(plugin, state, pod)));
    return parts.contains(null) ? null : parts;
  }

  private static @Nullable Object signatureBy(FailureSigner plugin, CycleState state, PodInfo pod) {
    return PluginExceptions.getOrNull(plugin.name(), "failureSignature", () -> plugin.failureSignature(state, pod));
  }

  /** A list that is hashed once, since each member of a gang carries the signature of all. */
  private record Signature(List<? extends @Nullable Object> parts, int hash) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Signature that && hash == that.hash && parts.equals(that.parts);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
