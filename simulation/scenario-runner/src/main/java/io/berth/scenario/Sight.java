package io.berth.scenario;

import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.PodConditions;
import io.berth.scheduler.Explanation;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.Scheduler;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pod as it was at one moment of one run.
 *
 * @param order in which order the world of this run was set up, for people
 * @param object the pod, or {@code null} when the cluster does not have it
 * @param waiting how it waits, or {@code null} when it does not
 * @param removed the names of the pods that the scheduler has evicted or deleted so far, in order
 * @param verdicts why it is held and why its last attempt failed, if it is held; then what the plugins say of it on each node, for people
 * @param story what has happened so far
 * @param details further lines for a failure's message: the scores of nodes and placements, and the verdicts if the pod has a node. They
 *     are computed on demand, since that calls the plugins, and may be empty once the run has moved on. They do not count for equality
 */
public record Sight(
    String order,
    @Nullable Pod object,
    @Nullable PendingPod waiting,
    List<String> removed,
    List<String> verdicts,
    String story,
    Supplier<List<String>> details) {
  private static final String LAST_ATTEMPT = "last attempt: ";

  /** Copies the lists. */
  public Sight {
    removed = List.copyOf(removed);
    verdicts = List.copyOf(verdicts);
  }

  static Sight of(World world, Order order, String key) {
    return of(world, order.toString(), key, world.story().toString());
  }

  static Sight of(World world, String order, String key, String story) {
    int slash = key.indexOf('/');
    Pod pod = world.cluster().get(ResourceKind.PODS, key.substring(0, slash), key.substring(slash + 1));
    Scheduler scheduler = world.scheduler();
    Optional<PendingPod> waiting = scheduler == null ? Optional.empty() : scheduler.queue().pod(key);
    List<String> verdicts = new ArrayList<>();
    if (scheduler != null) {
      scheduler.queue().waitOf(key).filter(PodWait::isHeld).ifPresent(wait -> verdicts.add(wait.message()));
    }
    if (pod != null && !verdicts.isEmpty()) {
      world.lastFailure(pod).ifPresent(message -> verdicts.add(LAST_ATTEMPT + message));
    }
    if (waiting.isPresent() && waiting.get().place() != PendingPod.Place.IN_FLIGHT) {
      verdicts.addAll(verdicts(scheduler, key));
    }
    if (pod != null && RestInvariants.nodeName(pod).isEmpty() && waiting.isEmpty() && !world.isOurs(pod)) {
      verdicts.add("no profile serves its schedulerName, " + pod.getSpec().getSchedulerName() + "; give the pod one of "
          + world.profiles().stream().map(Profile::schedulerName).toList());
    }
    boolean isPlaced = pod != null && !RestInvariants.nodeName(pod).isEmpty();
    long told = world.story().length();
    return new Sight(
        order,
        pod,
        waiting.orElse(null),
        world.removed(),
        verdicts,
        story,
        () -> scheduler != null && scheduler.equals(world.scheduler()) && world.story().length() == told
            ? details(scheduler, key, isPlaced)
            : List.of());
  }

  /** A refused explanation must not hide the failure that it is for. */
  private static List<String> details(Scheduler scheduler, String key, boolean isPlaced) {
    try {
      List<String> lines = new ArrayList<>(isPlaced ? verdicts(scheduler, key) : List.of());
      scheduler.explain(key).stream().flatMap(said -> said.nodes().stream()).filter(node -> node.fits() && !node.scores().isEmpty())
          .map(Sight::scores).forEach(lines::add);
      scheduler.explainPlacements(key).forEach(placement -> lines.add(placement.toString()));
      return lines;
    } catch (IllegalStateException refused) {
      return List.of("no scores: " + refused.getMessage());
    }
  }

  /** What every plugin says of a pod, on each node. */
  private static List<String> verdicts(@Nullable Scheduler scheduler, String key) {
    List<String> lines = new ArrayList<>();
    Optional<Explanation> explanation = scheduler == null ? Optional.empty() : scheduler.explain(key);
    explanation.ifPresent(
        said -> {
          said.preFilter().stream()
              .filter(verdict -> !verdict.status().isSuccess() && !verdict.status().isSkip())
              .forEach(verdict -> lines.add(verdict.plugin() + ": " + verdict.status().message()));
          for (Explanation.NodeExplanation node : said.nodes()) {
            List<String> objections =
                node.verdicts().stream()
                    .filter(verdict -> !verdict.status().isSuccess() && !verdict.status().isSkip())
                    .map(verdict -> verdict.plugin() + ": " + verdict.status().message())
                    .toList();
            lines.add(node.nodeName() + ": " + (objections.isEmpty() ? "fits" : String.join("; ", objections)));
          }
        });
    return lines;
  }

  private static String scores(Explanation.NodeExplanation node) {
    return "score of " + node.nodeName() + ": " + node.total()
        + node.scores().stream().map(Explanation.Score::toString).collect(Collectors.joining(", ", " (", ")"));
  }

  /** The node that the pod is on, empty when it is on none. */
  public String node() {
    return object == null ? "" : RestInvariants.nodeName(object);
  }

  /** The node that the pod is nominated to, empty for none. */
  public String nominatedNode() {
    String node = object == null ? null : object.getStatus().getNominatedNodeName();
    return node == null ? "" : node;
  }

  /**
   * Returns why the pod is not scheduled: the message of its condition, or of its last attempt while a hold delays the condition. Empty if
   * there is neither.
   */
  public String message() {
    return Optional.ofNullable(object).flatMap(PodConditions::schedulerMessage).orElseGet(this::lastAttempt);
  }

  /** Returns why the last attempt of a held pod failed; empty for other pods. */
  String lastAttempt() {
    return verdicts.stream().filter(line -> line.startsWith(LAST_ATTEMPT)).findFirst()
        .map(line -> line.substring(LAST_ATTEMPT.length())).orElse("");
  }

  /** Returns why plugins hold the pod; empty if none does. */
  String hold() {
    return verdicts.stream().findFirst().filter(line -> line.startsWith("held in ")).orElse("");
  }

  Sight withStory(String told) {
    return new Sight(order, object, waiting, removed, verdicts, told, details);
  }

  Sight withDetails(Supplier<List<String>> lines) {
    return new Sight(order, object, waiting, removed, verdicts, story, lines);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Sight sight && facts().equals(sight.facts());
  }

  @Override
  public int hashCode() {
    return facts().hashCode();
  }

  private List<@Nullable Object> facts() {
    return Arrays.asList(order, object, waiting, removed, verdicts, story);
  }

  /** Returns the verdicts and the details. */
  List<String> explanation() {
    return Stream.concat(verdicts.stream(), details.get().stream()).toList();
  }

  /** The state of the pod in one line. */
  String summary() {
    if (object == null) {
      return "is not there";
    }
    if (!node().isEmpty()) {
      return "is on " + node();
    }
    StringBuilder text = new StringBuilder("has no node");
    if (waiting != null) {
      text.append(", waits as ").append(waiting.place()).append(" after ").append(waiting.attempts()).append(" attempts");
      if (!waiting.rejectedBy().isEmpty()) {
        text.append(", rejected by ").append(String.join(", ", waiting.rejectedBy()));
      }
    } else {
      text.append(hold().isEmpty() ? " and does not wait" : ", is " + hold());
    }
    if (!nominatedNode().isEmpty()) {
      text.append(", is nominated to ").append(nominatedNode());
    }
    return text + (message().isEmpty() ? "" : ": " + message());
  }
}
