package io.berth.services.internal.ports;

import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The switches by which a scheduler decides differently from kube-scheduler. Plugins turn them on while they are created, and the engine
 * logs the result when it starts.
 *
 * @param equalPodsFollowFrom the length of the scheduling queue from which only the first of equal pods is retried. The others keep their
 *     places, which changes the order of the queue unless it goes by age anyway
 */
public record SchedulingRules(Set<SchedulerRule> ofScheduler, int equalPodsFollowFrom, Map<String, Set<ProfileRule>> byProfile) {
  /** A shorter queue is cheap to retry, which keeps the messages of all its pods up to date. */
  public static final int LONG_QUEUE = 100;

  /** The rules of kube-scheduler. */
  public static final SchedulingRules UPSTREAM = new SchedulingRules(Set.of(), Integer.MAX_VALUE, Map.of());

  public SchedulingRules {
    ofScheduler = Set.copyOf(ofScheduler);
    byProfile = Map.copyOf(byProfile);
  }

  public boolean has(SchedulerRule rule) {
    return ofScheduler.contains(rule);
  }

  public boolean has(ProfileRule rule, String profile) {
    return byProfile.getOrDefault(profile, Set.of()).contains(rule);
  }

  /** Returns whether the pod's profile has the rule. */
  public boolean has(ProfileRule rule, PodInfo pod) {
    return has(rule, pod.schedulerName());
  }

  /** Returns a copy that has these rules too. */
  public SchedulingRules with(SchedulerRule... rules) {
    Set<SchedulerRule> all = new HashSet<>(ofScheduler);
    all.addAll(List.of(rules));
    return new SchedulingRules(all, equalPodsFollowFrom, byProfile);
  }

  /** Returns a copy in which the profile has this rule too. */
  public SchedulingRules with(ProfileRule rule, String profile) {
    Set<ProfileRule> rules = new HashSet<>(byProfile.getOrDefault(profile, Set.of()));
    rules.add(rule);
    Map<String, Set<ProfileRule>> all = new HashMap<>(byProfile);
    all.put(profile, Set.copyOf(rules));
    return new SchedulingRules(ofScheduler, equalPodsFollowFrom, all);
  }

  /** Returns a copy in which equal pods follow each other from this length of the queue on, unless they do so earlier. */
  public SchedulingRules withEqualPodsFollowingFrom(int queuedPods) {
    return new SchedulingRules(ofScheduler, Math.min(equalPodsFollowFrom, queuedPods), byProfile);
  }

  /** Returns a copy in which the profile has each {@link ProfileRule}, as it does with queues, backfill or plans. */
  public SchedulingRules withAllProfileRules(String profile) {
    Map<String, Set<ProfileRule>> all = new HashMap<>(byProfile);
    all.put(profile, Set.of(ProfileRule.values()));
    return new SchedulingRules(ofScheduler, equalPodsFollowFrom, all);
  }

  /** Returns the names of the switches that are on, for the log. */
  public String describe() {
    List<String> parts = new ArrayList<>();
    if (!ofScheduler.isEmpty()) {
      parts.add(namesOf(ofScheduler));
    }
    if (equalPodsFollowFrom != UPSTREAM.equalPodsFollowFrom) {
      parts.add("equal pods follow each other from " + equalPodsFollowFrom + " queued pods");
    }
    new TreeMap<>(byProfile).forEach((profile, rules) -> parts.add("profile " + profile + ": " + namesOf(rules)));
    return parts.isEmpty() ? "those of kube-scheduler" : String.join("; ", parts);
  }

  private static <R extends Enum<R>> String namesOf(Set<R> rules) {
    return String.join(", ", rules.stream().sorted().map(rule -> rule.name().toLowerCase(Locale.ROOT).replace('_', ' ')).toList());
  }
}
