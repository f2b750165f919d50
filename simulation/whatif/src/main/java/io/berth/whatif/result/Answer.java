package io.berth.whatif.result;

import java.util.List;
import java.util.Map;

/** The answer to a question. {@code toString()} returns the text that the command prints, which suits the message of a failed test. */
public interface Answer {
  /** Returns what the input lacks and what the simulation left out, one line for each kind. An answer with warnings may be wrong. */
  List<String> warnings();

  /** Returns the command's JSON output. The resource {@code io/berth/whatif/output.schema.json} describes it. */
  String toJson();

  /** Returns a new tree of maps, lists, strings, numbers and booleans with the content of {@link #toJson}. */
  Map<String, Object> toMap();

  /**
   * Returns the first exception of each plugin that threw one. Such an answer may be wrong: a Filter that throws, for example, leaves its
   * pods pending. The {@link #warnings} and the first line of the text say so too.
   */
  default List<Throwable> pluginExceptions() {
    return List.of();
  }
}
