package io.berth.whatif.internal.report;

import io.berth.framework.Code;
import io.berth.framework.internal.ControlCharacters;
import io.berth.scheduler.Explanation;
import io.berth.scheduler.Explanation.NodeExplanation;
import io.berth.scheduler.Explanation.Score;
import io.berth.scheduler.Explanation.Verdict;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.WaitReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An explanation as text for people: the nodes that fit first, the best of them on top. */
public final class ExplanationText {

  private ExplanationText() {}

  static String of(Explained explained) {
    Explanation e = explained.explanation();
    var out = new StringBuilder("Explanation of ").append(e.pod().key());
    out.append(e.nodeName() == null ? " (pending)" : " (on " + e.nodeName() + ")").append('\n');
    refusals(out, explained.reason());
    if (!explained.clusterMessage().isEmpty()) {
      out.append("  pending on the cluster: ").append(ControlCharacters.escapeLine(explained.clusterMessage())).append('\n');
    }
    if (!explained.caveat().isEmpty()) {
      out.append("  ").append(explained.caveat()).append('\n');
    }
    explained.job().forEach((name, value) -> out.append("  ").append(name).append(": ").append(ControlCharacters.escapeLine(value)).append('\n'));
    explained.volumes().forEach(tie -> out.append("  ").append(ControlCharacters.escapeLine(tie)).append('\n'));
    if (e.message() != null) {
      out.append("  ").append(ControlCharacters.escapeLine(e.message())).append('\n');
    }
    if (!e.preFilter().isEmpty()) {
      out.append("  before any node: ").append(verdicts(e.preFilter())).append('\n');
    }
    if (e.nodeName() == null && e.nodes().stream().flatMap(node -> node.verdicts().stream()).anyMatch(ExplanationText::isError)) {
      out.append("  A plugin's error on one node ends the attempt, even if the pod fits on another node.\n");
    }
    explained.placements().forEach(placement -> out.append("  ").append(ControlCharacters.escapeLine(placement.toString())).append('\n'));
    var nodes = new ArrayList<>(e.nodes());
    nodes.sort(Comparator.comparing((NodeExplanation n) -> !n.fits()).thenComparing(n -> -n.total()));
    nodes.forEach(n -> node(out, n, e.nodeName(), explained.causesOn(n)));
    return out.toString();
  }

  private static void refusals(StringBuilder out, WaitReason reason) {
    for (WaitReason.Entry entry : reason.entries()) {
      Refusal refusal = entry.refusal();
      out.append("  ").append(entry.remedy()).append(" (").append(refusal.kind()).append("): ");
      out.append(ControlCharacters.escapeLine(refusal.text().toString())).append('\n');
      refusal.details().forEach(line -> out.append("    ").append(ControlCharacters.escapeLine(line)).append('\n'));
    }
  }

  private static void node(StringBuilder out, NodeExplanation node, @Nullable String chosen, List<String> causes) {
    out.append("  ").append(node.nodeName()).append(": ");
    out.append(node.fits() ? "fits" : "does not fit");
    if (!node.scores().isEmpty()) {
      out.append(node.fits() ? ", score " : ", would score ").append(node.total());
    }
    out.append(node.nodeName().equals(chosen) ? ", the pod is here\n" : "\n");
    causeLines(causes).forEach(line -> out.append("    ").append(line).append('\n'));
    List<Verdict> filters = node.verdicts().stream().filter(verdict -> !explainsScore(verdict)).toList();
    if (!filters.isEmpty()) {
      out.append("    filters: ").append(verdicts(filters)).append('\n');
    }
    if (!node.scores().isEmpty()) {
      out.append("    scores: ").append(node.scores().stream().map(Score::toString).collect(Collectors.joining(", "))).append('\n');
    }
    scoreLines(node).forEach(line -> out.append("    ").append(line).append('\n'));
  }

  /** Returns a line for each cause of a node's rejection. */
  public static List<String> causeLines(List<String> causes) {
    return causes.stream().map(cause -> "cause: " + ControlCharacters.escapeLine(cause)).toList();
  }

  /** Returns a line for each plugin that gives a reason for its score. */
  public static List<String> scoreLines(NodeExplanation node) {
    return node.verdicts().stream().filter(ExplanationText::explainsScore)
        .map(verdict -> verdict.plugin() + ": " + ControlCharacters.escapeLine(verdict.status().message())).toList();
  }

  /** Returns whether the verdict is no filter's, but the reason for the score of a plugin that packs. */
  public static boolean explainsScore(Verdict verdict) {
    return verdict.status().isSuccess() && !verdict.status().reasons().isEmpty();
  }

  private static String verdicts(List<Verdict> verdicts) {
    return verdicts.stream().map(ExplanationText::verdict).collect(Collectors.joining(", "));
  }

  private static String verdict(Verdict v) {
    if (v.status().isSuccess()) {
      return v.plugin() + " ok";
    }
    if (v.status().isSkip()) {
      return v.plugin() + " -";
    }
    return v.plugin() + (isError(v) ? " ERROR (" : " NO (") + ControlCharacters.escapeLine(v.status().message()) + ")";
  }

  private static boolean isError(Verdict verdict) {
    return verdict.status().code() == Code.ERROR;
  }
}
