package io.berth.services.internal.waiting;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The words of one cause of a wait.
 *
 * @param fact the cause with its figure, time or name. It ends with a full stop, or with a semicolon if the action continues it
 * @param action what the pod's owner can do; may be empty
 * @param aside sentences that belong behind {@code Details:}; may be empty
 */
public record WaitText(String fact, String action, String aside) {
  private static final String DETAILS = "Details:";

  /** Returns a text that is printed as it is, such as a plugin's reason. */
  public static WaitText of(String fact) {
    return new WaitText(fact, "", "");
  }

  /** Returns the text with further words at the end of its fact, before the punctuation mark. */
  public WaitText qualified(String words) {
    int end = Math.max(0, fact.length() - 1);
    return new WaitText(fact.substring(0, end) + words + fact.substring(end), action, aside);
  }

  WaitText after(String sentence) {
    return new WaitText(join(sentence, fact), action, aside);
  }

  WaitText withRemark(String sentence) {
    return new WaitText(fact, join(action, sentence), aside);
  }

  WaitText withAside(String sentence) {
    return new WaitText(fact, action, join(aside, sentence));
  }

  /** Returns the part before {@code Details:}. */
  public String opening() {
    return join(fact, action);
  }

  /** Returns the message around the text of a cycle. That text follows {@code Details:} directly, since programs look for it there. */
  String around(String ofCycle) {
    return join(opening(), DETAILS, aside.isEmpty() || ofCycle.endsWith(".") ? ofCycle : ofCycle + ".", aside);
  }

  /** Returns the message of a blocked pod in this state, such as {@code is held in PreEnqueue by ...}. A stored phrase follows the state. */
  public String before(String state) {
    return join(opening(), DETAILS, aside, "It " + state);
  }

  @Override
  public String toString() {
    return aside.isEmpty() ? opening() : join(opening(), DETAILS, aside);
  }

  private static String join(String... parts) {
    return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(" "));
  }
}
