package io.berth.app.manifest;

import io.berth.framework.internal.ControlCharacters;

/**
 * Text of the input made fit for a terminal: a control character is shown by its code, so that it moves no cursor and hides nothing.
 *
 * @hidden not API
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
public final class Printable {

  private Printable() {}

  /** Text of one line. */
  public static String line(String text) {
    return ControlCharacters.escapeLine(text);
  }

  /** Text whose line feeds are meant. */
  public static String lines(String text) {
    return ControlCharacters.escapeLines(text);
  }
}
