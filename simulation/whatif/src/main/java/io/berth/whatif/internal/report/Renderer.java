package io.berth.whatif.internal.report;

import io.berth.app.manifest.Printable;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.framework.internal.PluginExceptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Gives one question's answer its forms: in the caller's terms, and with the exceptions that plugins threw in any of its simulations. */
public final class Renderer {
  private final Wording wording;
  private final Problems problems;
  private final Map<String, Throwable> firstByPlugin = new LinkedHashMap<>();

  public Renderer(Wording wording, Problems problems) {
    this.wording = wording;
    this.problems = problems;
  }

  public Wording wording() {
    return wording;
  }

  /** Records the exception of a plugin, whose name is empty if it is unknown. */
  public void pluginThrew(String plugin, Throwable exception) {
    if (firstByPlugin.putIfAbsent(plugin, exception) == null) {
      problems.warning("exception of " + plugin, new Problem(null, "", "", doubt(plugin, exception), ""));
    }
  }

  private static String doubt(String plugin, Throwable exception) {
    return "the answer may be wrong: " + PluginExceptions.describe(plugin, exception);
  }

  /** Returns the forms with the warnings so far. The command prints those itself, but a failed test shows only the text. */
  public Rendering render(Supplier<String> text, Supplier<Map<String, Object>> tree) {
    return render(text, tree, problems.warnings());
  }

  /** Returns the forms with these warnings. */
  public Rendering render(Supplier<String> text, Supplier<Map<String, Object>> tree, List<String> warnings) {
    String doubts = wording == Wording.COMMAND ? "" : firstByPlugin.entrySet().stream()
        .map(first -> "Warning: " + Printable.line(doubt(first.getKey(), first.getValue())) + "\n\n").collect(Collectors.joining());
    return new Rendering(() -> doubts + wording.of(text.get()), tree, wording.of(warnings), List.copyOf(firstByPlugin.values()), wording);
  }
}
