package io.berth.whatif.result;

import java.util.List;
import java.util.Map;

/** The answer to a question. {@code toString()} returns the text that the command prints, which suits the message of a failed test. */
public interface Answer {
  /** Returns what the input lacks and what the simulation left out, one line for each kind. See also {@link #guesses}. */
  List<String> warnings();

  /** Returns the command's JSON output. The resource {@code io/berth/whatif/output.schema.json} describes it. */
  String toJson();

  /** Returns a new tree of maps, lists, strings, numbers and booleans with the content of {@link #toJson}. */
  Map<String, Object> toMap();

  /**
   * Returns the first exception of each plugin that threw one. Such an answer may be wrong: a Filter that throws, for example, leaves its
   * pods pending. The {@link #guesses} and the text say so too.
   */
  default List<Throwable> pluginExceptions() {
    return List.of();
  }

  /**
   * Returns what had to be guessed or left out, if that could change the answer: refused pods, unknown workloads, guessed volumes, gaps in
   * a dump. These are the first of the {@link #warnings}. The text of a capacity question or a plan ends with them.
   */
  default List<String> guesses() {
    return List.of();
  }
}
