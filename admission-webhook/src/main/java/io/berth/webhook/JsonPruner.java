package io.berth.webhook;

import java.util.Arrays;
import java.util.Collection;

/**
 * Removes unwanted members from a JSON document before it is parsed. Most of a review is managed fields, and a parser that skips them
 * token by token spends about a third of the webhook's time there.
 *
 * <p>This is only a shortcut. It may keep unwanted members, and it returns malformed or unusual documents unchanged, so that the parser
 * alone decides what is an error. Thread-safe.
 */
final class JsonPruner {
  private static final int MAX_DEPTH = 100;
  private static final int SLOTS = 1 << 13;

  private enum Action {
    DROP,
    PRUNE,
    KEEP
  }

  /** By the hash of a member's name. A collision keeps more than needed, never less. */
  private final Action[] actions = new Action[SLOTS];

  /**
   * Creates a pruner. Names are ASCII, and count at any depth.
   *
   * @param wanted the members to keep; their values are pruned in turn
   * @param whole the members to keep with all their content
   */
  JsonPruner(Collection<String> wanted, Collection<String> whole) {
    Arrays.fill(actions, Action.DROP);
    wanted.forEach(name -> actions[name.hashCode() & (SLOTS - 1)] = Action.PRUNE);
    whole.forEach(name -> actions[name.hashCode() & (SLOTS - 1)] = Action.KEEP);
  }

  byte[] prune(byte[] json) {
    var pass = new Pass(json);
    return pass.value(true, 0) && pass.atEnd() ? pass.result() : json;
  }

  /** One walk through a document. Each method that reads returns false to give up. */
  private final class Pass {
    private final byte[] in;
    private byte[] out;
    private int position;
    private int handled; // the input before this index has been copied or dropped
    private int length;

    Pass(byte[] in) {
      this.in = in;
      this.out = new byte[in.length / 3];
    }

    boolean value(boolean prune, int depth) {
      return switch (peek()) {
        case '"' -> string();
        case '{' -> depth < MAX_DEPTH && object(prune, depth + 1);
        case '[' -> depth < MAX_DEPTH && array(prune, depth + 1);
        case 't' -> literal("true");
        case 'f' -> literal("false");
        case 'n' -> literal("null");
        default -> integer();
      };
    }

    private boolean object(boolean prune, int depth) {
      position++;
      if (accept('}')) {
        return true;
      }
      boolean keptAny = false;
      int previousEnd = position;
      do {
        if (peek() != '"') {
          return false;
        }
        int name = position;
        if (!string()) {
          return false;
        }
        Action action = prune ? actionFor(name + 1, position - 1) : Action.KEEP;
        if (prune && action != Action.DROP && !keptAny) {
          drop(previousEnd, name); // the comma after a dropped member
          keptAny = true;
        }
        if (!accept(':') || !value(action == Action.PRUNE, depth)) {
          return false;
        }
        if (action == Action.DROP) {
          drop(previousEnd, position);
        }
        previousEnd = position;
      } while (accept(','));
      return accept('}');
    }

    private boolean array(boolean prune, int depth) {
      position++;
      if (accept(']')) {
        return true;
      }
      do {
        if (!value(prune, depth)) {
          return false;
        }
      } while (accept(','));
      return accept(']');
    }

    private Action actionFor(int from, int to) {
      int hash = 0;
      for (int i = from; i < to; i++) {
        if (in[i] == '\\') {
          return Action.KEEP; // an escape may spell a wanted name
        }
        hash = 31 * hash + in[i]; // as String.hashCode
      }
      return actions[hash & (SLOTS - 1)];
    }

    private boolean string() {
      for (int i = position + 1; i < in.length; i++) {
        byte next = in[i];
        if (next == '"') {
          position = i + 1;
          return true;
        }
        if (next < ' ' || (next == '\\' && !isEscape(++i))) { // bytes beyond ASCII are negative
          return false;
        }
      }
      return false;
    }

    private boolean isEscape(int at) {
      if (at + 4 < in.length && in[at] == 'u') {
        return isHex(at + 1) && isHex(at + 2) && isHex(at + 3) && isHex(at + 4);
      }
      return at < in.length && (in[at] == '"' || "\\/bfnrt".indexOf(in[at]) >= 0);
    }

    private boolean isHex(int at) {
      return Character.digit(in[at], 16) >= 0;
    }

    private boolean integer() {
      accept('-');
      int first = position;
      while (position < in.length && in[position] >= '0' && in[position] <= '9') {
        position++;
      }
      return position == first + 1 || (position > first && in[first] != '0');
    }

    private boolean literal(String text) {
      for (int i = 0; i < text.length(); i++) {
        if (position == in.length || in[position++] != text.charAt(i)) {
          return false;
        }
      }
      return true;
    }

    private boolean accept(char expected) {
      boolean found = peek() == expected;
      if (found) {
        position++;
      }
      return found;
    }

    /** Skips white space and returns the next byte, or 0 at the end. */
    private int peek() {
      for (; position < in.length; position++) {
        byte next = in[position];
        if (next > ' ' || (next != ' ' && next != '\n' && next != '\r' && next != '\t')) {
          return next;
        }
      }
      return 0;
    }

    boolean atEnd() {
      return peek() == 0 && position == in.length;
    }

    private void drop(int from, int to) {
      if (length + from - handled > out.length) {
        out = Arrays.copyOf(out, length + in.length - handled);
      }
      System.arraycopy(in, handled, out, length, from - handled);
      length += from - handled;
      handled = to;
    }

    byte[] result() {
      drop(in.length, in.length);
      return Arrays.copyOf(out, length);
    }
  }
}
