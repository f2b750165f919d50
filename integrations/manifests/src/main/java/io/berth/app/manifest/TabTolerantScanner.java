package io.berth.app.manifest;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.util.BitSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.ScannerException;
import org.snakeyaml.engine.v2.scanner.Scanner;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.tokens.ScalarToken;
import org.snakeyaml.engine.v2.tokens.Token;

/**
 * A scanner that accepts tabs between tokens. YAML forbids them only in indentation, but SnakeYAML's scanner fails wherever a token would
 * start with one. It does so before it consumes anything, so scanning can resume after the tab. Tabs inside values stay as they are.
 *
 * <p>It also reads a block scalar of only spaces, as Helm prints for a missing value, as empty. SnakeYAML takes the next key for the
 * block's first line and fails in front of it, so scanning can resume there too.
 */
final class TabTolerantScanner implements Scanner {
  /** SnakeYAML holds a line or a word whole, at four bytes a character. */
  private static final int MAX_WORD = 10_000_000;

  private static final int USUAL_READ = 1024;

  private final Indentation indentation;
  private final StreamReader input;
  private final Scanner scanner;
  private int flowDepth;
  private @Nullable Token emptyBlock;
  private Optional<Mark> endOfLast;

  TabTolerantScanner(LoadSettings settings, Reader text) {
    indentation = new Indentation(text);
    input = new StreamReader(settings, indentation);
    scanner = new ScannerImpl(settings, input);
    endOfLast = input.getMark();
  }

  @Override
  public boolean hasNext() {
    while (true) {
      try {
        return emptyBlock != null || scanner.hasNext();
      } catch (ScannerException e) {
        boolean atTab = input.peek() == '\t' && e.getProblem().contains("cannot start any token");
        if (e.getProblem().contains("leading empty lines")) {
          emptyBlock = new ScalarToken("", false, ScalarStyle.LITERAL, endOfLast, input.getMark());
        } else if (!atTab || !skipSeparation()) {
          throw e;
        }
      }
    }
  }

  /** Skips white space, and returns false if it was the indentation of a block. */
  private boolean skipSeparation() {
    while (input.peek() == '\t' || input.peek() == ' ') {
      input.forward();
    }
    boolean restIsBlank = "#\r\n\0".indexOf(input.peek()) >= 0;
    return restIsBlank || flowDepth > 0 || !indentation.linesWithTabs.get(input.getLine());
  }

  @Override
  public boolean checkToken(Token.ID choice) {
    return hasNext() && (emptyBlock == null ? scanner.checkToken(choice) : choice == Token.ID.Scalar);
  }

  @Override
  public boolean checkToken(Token.ID... choices) {
    return hasNext() && (emptyBlock == null ? scanner.checkToken(choices) : choices.length == 0 || isScalarAmong(choices));
  }

  private static boolean isScalarAmong(Token.ID[] choices) {
    return List.of(choices).contains(Token.ID.Scalar);
  }

  @Override
  public Token peekToken() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return emptyBlock == null ? scanner.peekToken() : emptyBlock;
  }

  @Override
  public Token next() {
    Token token = emptyBlock == null ? scanner.next() : emptyBlock;
    emptyBlock = null;
    endOfLast = token.getEndMark();
    indentation.sinceToken = 0;
    switch (token.getTokenId()) {
      case FlowMappingStart, FlowSequenceStart -> flowDepth++;
      case FlowMappingEnd, FlowSequenceEnd -> flowDepth--;
      default -> {
      }
    }
    return token;
  }

  @Override
  public void resetDocumentIndex() {
    scanner.resetDocumentIndex();
  }

  /** The refusal of a value that is too long. */
  static final class TooLongException extends IOException {
    TooLongException(String message) {
      super(message);
    }
  }

  /**
   * Notes the lines, counted from 0, that have a tab in their indentation. SnakeYAML copies its whole look-ahead after each read, so the
   * reads grow with a long word, and the time stays about linear.
   */
  private final class Indentation extends FilterReader {
    final BitSet linesWithTabs = new BitSet();
    private int line;
    private boolean indenting = true;
    private int codePoints;
    private long sinceToken;

    Indentation(Reader in) {
      super(in);
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
      int ahead = codePoints - input.getIndex();
      if (ahead > MAX_WORD) {
        throw new TooLongException("a line of a value is too long (more than " + MAX_WORD + " characters)");
      } else if (sinceToken > Tokens.MAX_TEXT) {
        throw new TooLongException(Tokens.TEXT_TOO_LONG);
      }
      int wanted = Math.min(length, Math.max(USUAL_READ, ahead));
      int count = in.read(target, offset, wanted);
      for (int more = count; more > 0 && count < wanted; count += Math.max(0, more)) {
        more = in.read(target, offset + count, wanted - count);
      }
      sinceToken += count;
      for (int i = 0; i < count; i++) {
        note(target[offset + i]);
      }
      return count;
    }

    private void note(char c) {
      codePoints += Character.isLowSurrogate(c) ? 0 : 1;
      if (indenting && c == '\t') {
        linesWithTabs.set(line);
      } else if (c == '\n') {
        line++;
        indenting = true;
      } else if (c != ' ') {
        indenting = false;
      }
    }
  }
}
