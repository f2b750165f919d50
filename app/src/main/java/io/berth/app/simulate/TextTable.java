package io.berth.app.simulate;

/**
 * Columns of text, each as wide as it needs to be, two blanks apart.
 *
 * @hidden not API
 * @deprecated never meant as API; there is no replacement
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
@Deprecated
public final class TextTable {
  private final io.berth.whatif.internal.report.TextTable table;

  /** Creates a table with a header. */
  public TextTable(String... header) {
    table = new io.berth.whatif.internal.report.TextTable(header);
  }

  /** Adds a row; it may be shorter than the header. */
  public TextTable row(String... cells) {
    table.row(cells);
    return this;
  }

  @Override
  public String toString() {
    return table.toString();
  }
}
