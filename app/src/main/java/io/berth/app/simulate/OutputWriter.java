package io.berth.app.simulate;

import io.berth.whatif.internal.report.TreeWriter;
import java.io.PrintWriter;
import java.util.Map;

/**
 * Writes a tree of maps, lists, text, numbers and booleans as JSON or as YAML.
 *
 * @hidden not API
 * @deprecated never meant as API; use a JSON library
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
@Deprecated
public final class OutputWriter {
  private OutputWriter() {}

  /** Writes the tree as JSON. */
  public static void json(Object tree, PrintWriter out) {
    TreeWriter.json(tree, out);
  }

  /** Writes the tree as YAML. */
  public static void yaml(Map<String, ?> tree, PrintWriter out) {
    TreeWriter.yaml(tree, out);
  }
}
