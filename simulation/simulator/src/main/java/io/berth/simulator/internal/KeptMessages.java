package io.berth.simulator.internal;

import static io.berth.simulator.internal.Shape.NOTHING;
import static io.berth.simulator.internal.Shape.TEXT;
import static io.berth.simulator.internal.Shape.excerpts;

import io.berth.objects.internal.TurnPhrases;
import java.util.Map;

/**
 * The parts of the messages of conditions that dumps and recordings keep.
 *
 * <p>Kubernetes copies the errors of webhooks, extenders and drivers into some messages, and these may quote a password. Such a message
 * keeps only known phrases. A message stays whole only if Berth reads it, and if its type and reason show that its writer builds it from
 * names and amounts.
 */
final class KeptMessages {
  /** The common reasons of upstream's plugins, each after its number of nodes. A report compares them with the simulated ones. */
  private static final String NODE_REASONS = String.join("|",
      "Insufficient [\\w./-]*\\w", "Too many pods", "cannot allocate all claims",
      "No preemption victims found for incoming pod", "Preemption is not helpful for scheduling",
      "node\\(s\\) (were unschedulable|had untolerated taint(\\(s\\))?|exceed max volume count|had no available volume zone)",
      "node\\(s\\) didn't match (Pod's node affinity/selector|PersistentVolume's node affinity)",
      "node\\(s\\) didn't match pod (affinity rules|anti-affinity rules|topology spread constraints)",
      "node\\(s\\) didn't (have free ports for the requested pod ports|satisfy existing pods anti-affinity rules)",
      "node\\(s\\) didn't find available persistent volumes to bind");

  private static final String WAIT_PHRASES = String.join("|",
      TurnPhrases.HELD_NODES, TurnPhrases.LIMIT_HELD, TurnPhrases.AMOUNT_HELD,
      "(preemption: )?0/\\d+ nodes are available", "\\b\\d{1,5} (" + NODE_REASONS + ")", "no new claims to deallocate");

  /** A phrase keeps its punctuation, which shows where a list of nodes ends. */
  private static final Shape WAIT = excerpts("(" + WAIT_PHRASES + ")[,.:;]? ?");

  /** A simulation repeats the refusal of a ResourceQuota by itself, and takes any other as lasting. */
  private static final Shape REFUSAL = excerpts("quota");

  private KeptMessages() {}

  /** Returns the shape of this condition's message. */
  static Shape of(Map<?, ?> condition) {
    String type = String.valueOf(condition.get("type"));
    return switch (type) {
      case "PodScheduled" -> WAIT;
      case "ReplicaFailure" -> REFUSAL;
      default -> isKeptWhole(type + "/" + condition.get("reason")) ? TEXT : NOTHING;
    };
  }

  private static boolean isKeptWhole(String typeAndReason) {
    return switch (typeAndReason) {
      case "DisruptionTarget/PreemptionByScheduler", "DisruptionTarget/DeletionByTaintManager",
          "DisruptionTarget/DeletionByDeviceTaintManager", "DisruptionTarget/TerminationByKubelet",
          "PodResizePending/Deferred", "PodResizePending/Infeasible", "Failed/PodFailurePolicy", "FailureTarget/PodFailurePolicy" -> true;
      default -> false;
    };
  }
}
