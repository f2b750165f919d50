package io.berth.simulator.internal.joblog;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.Reader;
import java.io.StringReader;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The header of a CSV file, which may follow title rows.
 *
 * @param line counted from 1
 * @param titles the columns as the file spells them
 * @param names the columns as the reader calls them
 */
record CsvHeader(int line, char separator, List<String> titles, List<String> names) {
  static final int SEARCHED_LINES = 50;
  private static final int MAX_QUOTED_LENGTH = 400;

  /**
   * Returns the first line and separator that yield the most of the wanted columns; if none yields any, the first line.
   *
   * @param renaming returns the reader's names for a line's {@linkplain #normalised normalised} titles
   */
  static CsvHeader find(List<String> lines, List<String> wanted, UnaryOperator<List<String>> renaming) {
    var best = new CsvHeader(1, ',', List.of(lines.get(0)), List.of());
    for (int i = 0; i < lines.size() && !best.missing(wanted).isEmpty(); i++) {
      for (char separator : new char[] {',', ';', '\t', '|'}) {
        List<String> titles = titles(lines.get(i), separator);
        var candidate = new CsvHeader(i + 1, separator, titles, renaming.apply(titles.stream().map(CsvHeader::normalised).toList()));
        best = candidate.missing(wanted).size() < best.missing(wanted).size() ? candidate : best;
      }
    }
    return best;
  }

  /** Returns a title in lower case and with underscores between words. */
  static String normalised(String title) {
    return title.strip().toLowerCase(Locale.ROOT).replaceAll("[ -]+", "_");
  }

  /** Returns the file's titles of the columns with this name. */
  List<String> titlesOf(String name) {
    return IntStream.range(0, names.size()).filter(i -> names.get(i).equals(name)).mapToObj(titles::get).toList();
  }

  /** Returns the header in quotes, for a message. */
  String quoted() {
    String text = String.join(separator == '\t' ? ", " : String.valueOf(separator), titles);
    return "\"" + (text.length() > MAX_QUOTED_LENGTH ? text.substring(0, MAX_QUOTED_LENGTH) + "..." : text) + "\"";
  }

  List<String> missing(List<String> wanted) {
    return wanted.stream().filter(name -> !names.contains(name)).toList();
  }

  /** Returns the records below the header; their line numbers are relative to it. */
  Stream<CsvRecord> records(CsvText text) {
    text.skipLines(line);
    return parse(text, separator);
  }

  private static List<String> titles(String line, char separator) {
    try (Stream<CsvRecord> records = parse(new StringReader(line), separator)) {
      return records.flatMap(record -> record.getFields().stream()).map(String::strip).toList();
    } catch (CsvParseException e) {
      return List.of(); // a title, or another separator
    }
  }

  private static Stream<CsvRecord> parse(Reader text, char separator) {
    return CsvReader.builder().fieldSeparator(separator).extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE).trimWhitespacesAroundQuotes(true).ofCsvRecord(text).stream();
  }
}
