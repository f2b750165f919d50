package io.berth.services.internal.room;

import io.berth.framework.NodeChanges;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.VictimEligibility;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds victim rules with a wrong {@code victimSignature}. While it is on, no answer is cached. Each is compared with the first answer
 * about the same victim for a preemptor with an equal signature, for as long as a cache would have kept that.
 */
public final class SignatureCheck implements NodeChanges.Listener {
  private final Map<String, OnNode> byNode = new HashMap<>();
  private @Nullable Consumer<String> mismatches;

  private record Question(Object rule, Object signature, int priority, String victimUid) {}

  private record Answer(String preemptor, PreemptionEligibility eligibility) {}

  private record OnNode(long generation, Map<Question, Answer> answers) {}

  /** Turns the check on for a scheduler. The consumer receives a message for each answer that a cache would have got wrong. */
  public static void enable(RoomService room, Consumer<String> mismatches) {
    var tracker = (RoomTracker) room;
    SignatureCheck check = tracker.signatureCheck;
    check.mismatches = mismatches;
    tracker.handle().nodeChanges().addListener(check);
  }

  boolean isOn() {
    return mismatches != null;
  }

  void answered(String plugin, VictimEligibility rule, PodInfo preemptor, PodInfo victim, NodeInfo node, PreemptionEligibility answer) {
    Object signature =
        mismatches == null ? null : PluginExceptions.getOrNull(plugin, "victimSignature", () -> rule.victimSignature(preemptor));
    if (mismatches == null || signature == null) {
      return;
    }
    OnNode known = byNode.get(node.name());
    if (known == null || known.generation() != node.generation()) {
      known = new OnNode(node.generation(), new HashMap<>());
      byNode.put(node.name(), known);
    }
    var question = new Question(List.of(plugin, rule.getClass()), signature, preemptor.priority(), victim.uid());
    Answer first = known.answers().computeIfAbsent(question, _ -> new Answer(preemptor.key(), answer));
    if (!first.eligibility().equals(answer)) {
      mismatches.accept(("plugin %s has a wrong victimSignature: for victim %s on node %s, the answer for pod %s is %s, but the cached one "
          + "of pod %s is %s. Add what the answer depends on to the signature, or call handle.nodeChanges() when it changes")
          .formatted(plugin, victim.key(), node.name(), preemptor.key(), text(answer), first.preemptor(), text(first.eligibility())));
    }
  }

  private static String text(PreemptionEligibility answer) {
    return answer instanceof PreemptionEligibility.NotEligible not ? "\"" + not.reason() + "\"" : "eligible";
  }

  @Override
  public void changed(String node) {
    byNode.remove(node);
  }

  @Override
  public void allChanged() {
    byNode.clear();
  }
}
