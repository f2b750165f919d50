package io.berth.simulator.internal.joblog;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.berth.objects.internal.IoErrors;
import io.berth.objects.internal.Plurals;
import io.berth.simulator.trace.TraceProblem;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A CSV file with a header, as programs and spreadsheets write it. Title rows, empty rows, comments and totals are skipped. */
public final class CsvTable {
  private static final Pattern TOTAL = Pattern.compile("(?i)((grand |sub)?totals?|sum|summe|gesamt):?");
  /** Either thousands or three decimal places. */
  static final Pattern AMBIGUOUS = Pattern.compile("[1-9]\\d{0,2}[.,]\\d{3}");
  private static final Pattern GROUPED = Pattern.compile("[1-9]\\d{0,2}([.,' ])\\d{3}(\\1\\d{3}){0,5}");

  /** Arithmetic on longer numbers would take quadratic time. */
  private static final int MAX_NUMBER_LENGTH = 1_000;

  private static final String SAVE_AS_UTF8 = "save the file as UTF-8; in Excel, choose the type \"CSV UTF-8\"";

  private final Path file;
  private final Consumer<TraceProblem> problems;
  private final CsvHeader header;
  private final CsvColumns expected;
  /** The names of the columns that a row keeps, and their places in the file. */
  private final List<String> kept;
  private final List<Integer> places;
  private boolean encodingReported;

  private CsvTable(Path file, CsvColumns expected, CsvHeader header, Consumer<TraceProblem> problems) {
    this.expected = expected;
    this.header = header;
    this.file = file;
    this.problems = problems;
    kept = expected.used().apply(header.names()).stream().distinct().toList();
    places = kept.stream().map(header.names()::indexOf).toList();
  }

  /** One line. */
  public final class Row {
    private final List<String> values;
    private final int line;
    private final Consumer<TraceProblem> sink;
    private boolean usable = true;

    private Row(List<String> values, int line, Consumer<TraceProblem> sink) {
      this.values = values;
      this.line = line;
      this.sink = sink;
    }

    /** Returns a copy that reports nothing. */
    Row silent() {
      return reportingTo(problem -> {});
    }

    /** Returns a copy whose faults go to this consumer, and leave the original usable. */
    Row reportingTo(Consumer<TraceProblem> faults) {
      return new Row(values, line, faults);
    }

    public boolean has(String column) {
      return kept.contains(column);
    }

    /** Returns the file's own title of a column. */
    String title(String column) {
      return header.titlesOf(column).stream().findFirst().orElse(column);
    }

    CsvHeader header() {
      return header;
    }

    /** The value in a column. */
    public String text(String column) {
      return values.get(kept.indexOf(column));
    }

    /** The value in a column that must not be empty. */
    public String name(String column) {
      if (text(column).isEmpty()) {
        wrong(column, "is empty", "give a name");
      } else if (TOTAL.matcher(text(column)).matches()) {
        wrong(column, "\"" + text(column) + "\" looks like a row of totals", "remove the row, or rename it");
      }
      return text(column);
    }

    /** The whole number of 0 or more in a column; 0 when it is something else, which is told. */
    public long count(String column) {
      return wholeNumber(column).orElse(0L);
    }

    /** As {@link #count}, but empty for anything else. */
    Optional<Long> wholeNumber(String column) {
      String text = text(column);
      if (text.length() > MAX_NUMBER_LENGTH) {
        wrong(column, "is longer than " + MAX_NUMBER_LENGTH + " characters", "give a whole number of 0 or more");
        return Optional.empty();
      }
      // Where commas separate the values, a comma in a number is not a decimal mark.
      if (AMBIGUOUS.matcher(text).matches() && text.indexOf(header.separator()) < 0) {
        wrong(column, "\"" + text + "\" may have a thousands separator or a decimal mark", "save the numbers without either");
        return Optional.empty();
      }
      try {
        String plain = GROUPED.matcher(text).matches() ? text.replaceAll("\\D", "") : text.replace(',', '.');
        long number = new BigDecimal(plain).longValueExact();
        if (number >= 0) {
          return Optional.of(number);
        }
        wrong(column, text + " is negative", "give 0 or more");
      } catch (NumberFormatException | ArithmeticException e) {
        wrong(column, text.isEmpty() ? "is empty" : "\"" + text + "\" is no whole number", "give a whole number of 0 or more");
      }
      return Optional.empty();
    }

    /** Returns a {@link #count} that must not exceed a limit. */
    public long count(String column, long limit, String advice) {
      long number = count(column);
      if (number > limit) {
        wrong(column, number + " is more than " + limit, advice);
      }
      return number;
    }

    /** Tells what is wrong with a value. */
    public void wrong(String column, String what, String advice) {
      usable = false;
      sink.accept(new TraceProblem(file, line, title(column), what, advice));
    }

    public boolean isUsable() {
      return usable;
    }

    public int line() {
      return line;
    }
  }

  /** Passes each data row to the consumer, if the file has the expected columns. */
  public static void read(Path file, CsvColumns expected, Consumer<TraceProblem> problems, Consumer<Row> rows) {
    read(file, null, expected, Long.MAX_VALUE, problems, rows);
  }

  /**
   * As above, but refuses a file of more lines than the caller has memory for.
   *
   * @param content read in place of the file, if given
   */
  static void read(Path file, @Nullable InputStream content, CsvColumns expected, long maxLines, Consumer<TraceProblem> problems,
      Consumer<Row> rows) {
    List<String> wanted = expected.required();
    try (InputStream in = content == null ? Files.newInputStream(file) : content) {
      var text = new CsvText(in, maxLines);
      List<String> head = text.peek(CsvHeader.SEARCHED_LINES);
      if (head.stream().allMatch(String::isBlank)) {
        problems.accept(TraceProblem.ofFile(file, "is empty", "its first line names the columns: " + String.join(",", wanted)));
        return;
      }
      if (head.get(0).startsWith("\u001f") || head.get(0).startsWith("PK\3\4")) { // the signatures of gzip and zip
        problems.accept(TraceProblem.ofFile(file, "is compressed, or is a workbook", "unpack it, or save it as CSV"));
        return;
      }
      var table = new CsvTable(file, expected, CsvHeader.find(head, wanted, expected.renaming()), problems);
      Stream<String> begun =
          expected.optional().stream().filter(group -> !Collections.disjoint(group, table.header.names())).flatMap(List::stream);
      if (table.hasColumns(Stream.concat(wanted.stream(), begun).distinct().toList())) {
        table.rows(text, rows);
      }
    } catch (CsvText.TooManyLinesException e) {
      problems.accept(TraceProblem.ofFile(file, "has more than " + maxLines + " lines, the limit for Java's heap",
          "play a shorter period, or raise the heap with -Xmx in BERTH_JAVA_OPTS"));
    } catch (IOException e) {
      problems.accept(TraceProblem.ofFile(file, "cannot be read (" + IoErrors.describe(e) + ")", "check the file"));
    }
  }

  private boolean hasColumns(List<String> wanted) {
    List<String> missing = header.missing(wanted);
    List<String> repeated = wanted.stream().filter(name -> Collections.frequency(header.names(), name) > 1).toList();
    if (!missing.isEmpty() && header.titles().stream().anyMatch(CsvText::isGarbled)) {
      report(header.line(), "has no column " + String.join(", ", missing) + ", and its header is not UTF-8",
          SAVE_AS_UTF8 + "; " + expected.advice().apply(header));
    } else if (!missing.isEmpty()) {
      report(header.line(), "has no column " + String.join(", ", missing), expected.advice().apply(header));
    } else if (!repeated.isEmpty()) {
      repeated.forEach(name -> report(header.line(), "has more than one column " + name + ": " + String.join(", ", header.titlesOf(name)),
          "remove or rename the others; " + expected.advice().apply(header)));
    }
    return missing.isEmpty() && repeated.isEmpty();
  }

  private void rows(CsvText text, Consumer<Row> rows) throws IOException {
    int line = header.line();
    try (Stream<CsvRecord> records = header.records(text)) {
      for (Iterator<CsvRecord> rest = records.iterator(); rest.hasNext(); ) {
        CsvRecord record = rest.next();
        line = header.line() + (int) record.getStartingLineNumber();
        row(record.getFields().stream().map(String::strip).toList(), line, rows);
        text.release(IntStream.range(0, record.getFieldCount()).filter(place -> !places.contains(place))
            .map(place -> record.getField(place).length() + 1).sum());
      }
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    } catch (CsvParseException e) {
      report(line + 1, "has text after a closing quote", "double the quotes inside a quoted value");
    }
  }

  private void row(List<String> values, int line, Consumer<Row> rows) {
    String first = values.stream().filter(value -> !value.isEmpty()).findFirst().orElse("");
    int columns = header.names().size();
    boolean comment = first.startsWith("# ") || (first.startsWith("#") && values.size() < columns); // unlike a cell with #REF!
    if (first.isEmpty() || comment || isTotal(first, values)) {
      return;
    }
    if (values.stream().anyMatch(this::containsRow)) {
      report(line, "has a quoted value that runs over the next rows", "close the quote");
    } else if (!isBlankFrom(values, columns) || !isBlankFrom(header.names(), values.size())) {
      report(line, "has " + Plurals.count(values.size(), "value") + ", but the header names " + columns, "correct the line");
    } else {
      passOn(new Row(places.stream().map(values::get).toList(), line, problems), rows);
    }
  }

  /** Names that differ only in undecodable letters would become one name. Columns that are not read may have any encoding. */
  private void passOn(Row row, Consumer<Row> rows) {
    Optional<String> garbled = kept.stream().filter(column -> CsvText.isGarbled(row.text(column))).findFirst();
    if (garbled.isEmpty()) {
      rows.accept(row);
    } else if (!encodingReported) {
      encodingReported = true;
      row.wrong(garbled.get(), "\"" + row.text(garbled.get()) + "\" is not UTF-8", SAVE_AS_UTF8);
    }
  }

  /** No Kubernetes object has a capital letter in its name. A job may be named "Sum" in an unread column, but its row is complete. */
  private boolean isTotal(String first, List<String> values) {
    return Character.isUpperCase(first.charAt(0)) && TOTAL.matcher(first).matches()
        && expected.required().stream().map(header.names()::indexOf)
            .anyMatch(index -> index >= values.size() || values.get(index).isEmpty() || values.get(index).equals(first));
  }

  private boolean containsRow(String value) {
    return value.contains("\n") && value.chars().filter(c -> c == header.separator()).count() >= header.names().size() - 1;
  }

  private static boolean isBlankFrom(List<String> cells, int index) {
    return cells.stream().skip(index).allMatch(String::isEmpty);
  }

  private void report(int line, String what, String advice) {
    problems.accept(new TraceProblem(file, line, "", what, advice));
  }
}
