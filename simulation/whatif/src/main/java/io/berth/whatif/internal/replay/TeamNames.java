package io.berth.whatif.internal.replay;

import java.text.Normalizer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The queues and the names of Jobs for the teams of a job log. */
final class TeamNames {

  /** Leaves room for the job's number and a pod's index in a host name. */
  private static final int MAX_NAME_PREFIX = 40;
  private static final int MAX_LISTED_QUEUES = 10;
  private static final Pattern PLAIN_NAME = Pattern.compile("[a-z0-9-]+");

  private final Set<String> queues;
  private final Map<String, String> queueByTeam = new HashMap<>();
  private final Map<String, String> prefixByQueue = new HashMap<>();

  TeamNames(Collection<String> queues) {
    this.queues = new TreeSet<>(queues);
  }

  /** Returns the name of the team's queue, which need not exist. */
  String queueOf(String team) {
    return queues.contains(team) ? team : queueByTeam.computeIfAbsent(team, TeamNames::asName);
  }

  boolean hasQueue(String team) {
    return queues.contains(queueOf(team));
  }

  /** Returns the ways out for a team that has no queue. */
  String adviceFor(String team) {
    String queue = queueOf(team);
    String known = queues.stream().limit(MAX_LISTED_QUEUES).collect(Collectors.joining(", "))
        + (queues.size() > MAX_LISTED_QUEUES ? " and others" : "");
    String add = PLAIN_NAME.matcher(queue).matches() ? "add a Queue named " + queue : "spell it in Latin letters and add its Queue";
    return add + (queues.isEmpty() ? " to the manifests" : ", or use one of " + known)
        + "; if another column has the teams, name it with --job-log-columns team=TITLE";
  }

  String jobName(String team, int number) {
    return String.format(Locale.ROOT, "%s-j%04d", prefixByQueue.computeIfAbsent(queueOf(team), TeamNames::prefixOf), number);
  }

  /** Returns the text in lower case, without accents, and with hyphens between words: {@code Vision Lab} becomes {@code vision-lab}. */
  static String asName(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFKD).toLowerCase(Locale.ROOT).replaceAll("\\p{M}", "")
        .replaceAll("[^\\p{L}\\p{N}]+", "-").replaceAll("^-|-$", "");
  }

  private static String prefixOf(String queue) {
    String prefix = asName(queue.substring(0, Math.min(queue.length(), MAX_NAME_PREFIX)));
    return PLAIN_NAME.matcher(prefix).matches() ? prefix : "team";
  }
}
