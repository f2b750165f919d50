package io.berth.simulator.trace;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.berth.framework.internal.IoErrors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A CSV file with a header, as programs and spreadsheets write it. Title rows, empty rows, comments and totals are skipped. */
final class CsvTable {
  private static final Pattern TOTAL = Pattern.compile("(?i)((grand |sub)?totals?|sum|summe|gesamt):?");
  /** Either thousands or three decimal places. */
  static final Pattern AMBIGUOUS = Pattern.compile("[1-9]\\d{0,2}[.,]\\d{3}");
  private static final Pattern GROUPED = Pattern.compile("[1-9]\\d{0,2}([.,' ])\\d{3}(\\1\\d{3}){0,5}");


  /** The CSV library takes no longer record. */
  private static final int MAX_LINE_BYTES = 16 << 20;

  /** Arithmetic on longer numbers would take quadratic time. */
  private static final int MAX_NUMBER_LENGTH = 1_000;

  private final Path file;
  private final Consumer<TraceProblem> problems;
  private final CsvHeader header;
  private final CsvColumns expected;

  private CsvTable(Path file, CsvColumns expected, CsvHeader header, Consumer<TraceProblem> problems) {
    this.expected = expected;
    this.header = header;
    this.file = file;
    this.problems = problems;
  }

  /** One line. */
  final class Row {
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
      return new Row(values, line, problem -> {});
    }

    boolean has(String column) {
      return header.names().contains(column);
    }

    /** Returns the file's own title of a column. */
    String title(String column) {
      return header.titlesOf(column).stream().findFirst().orElse(column);
    }

    /** Returns the file's own titles of all columns. */
    List<String> titles() {
      return header.titles();
    }

    /** The value in a column. */
    String text(String column) {
      return values.get(header.names().indexOf(column));
    }

    /** The value in a column that must not be empty. */
    String name(String column) {
      if (text(column).isEmpty()) {
        wrong(column, "is empty", "give a name");
      } else if (TOTAL.matcher(text(column)).matches()) {
        wrong(column, "\"" + text(column) + "\" looks like a row of totals", "remove the row, or rename it");
      }
      return text(column);
    }

    /** The whole number of 0 or more in a column; 0 when it is something else, which is told. */
    long count(String column) {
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
    long count(String column, long limit, String advice) {
      long number = count(column);
      if (number > limit) {
        wrong(column, number + " is more than " + limit, advice);
      }
      return number;
    }

    /** Tells what is wrong with a value. */
    void wrong(String column, String what, String advice) {
      usable = false;
      sink.accept(new TraceProblem(file, line, title(column), what, advice));
    }

    boolean isUsable() {
      return usable;
    }

    int line() {
      return line;
    }
  }

  /** Passes each data row to the consumer, if the file has the expected columns. */
  static void read(Path file, CsvColumns expected, Consumer<TraceProblem> problems, Consumer<Row> rows) {
    read(file, expected, Long.MAX_VALUE, problems, rows);
  }

  /** As above, but refuses a file of more lines than the caller has memory for. */
  static void read(Path file, CsvColumns expected, long maxLines, Consumer<TraceProblem> problems, Consumer<Row> rows) {
    List<String> wanted = expected.required();
    try {
      String text = decode(readWithinLimits(file));
      if (text.isBlank()) {
        problems.accept(TraceProblem.ofFile(file, "is empty", "its first line names the columns: " + String.join(",", wanted)));
        return;
      }
      if (text.startsWith("\u001f") || text.startsWith("PK\3\4")) { // the signatures of gzip and zip
        problems.accept(TraceProblem.ofFile(file, "is compressed, or is a workbook", "unpack it, or save it as CSV"));
        return;
      }
      if (text.lines().skip(maxLines).findAny().isPresent()) {
        problems.accept(TraceProblem.ofFile(file, "has more than " + maxLines + " lines, the limit for Java's heap",
            "play a shorter period, or raise the heap with -Xmx in BERTH_JAVA_OPTS"));
        return;
      }
      var table = new CsvTable(file, expected, CsvHeader.find(text, wanted, expected.renaming()), problems);
      Stream<String> begun =
          expected.optional().stream().filter(group -> !Collections.disjoint(group, table.header.names())).flatMap(List::stream);
      if (table.hasColumns(Stream.concat(wanted.stream(), begun).distinct().toList())) {
        table.rows(text, rows);
      }
    } catch (IOException e) {
      problems.accept(TraceProblem.ofFile(file, "cannot be read (" + IoErrors.describe(e) + ")", "check the file"));
    }
  }

  /** The objects of a trace need many times the size of their rows, so a file above an eighth of the heap cannot be played. */
  private static byte[] readWithinLimits(Path file) throws IOException {
    long limit = Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);
    var all = new ByteArrayOutputStream();
    try (InputStream in = Files.newInputStream(file)) {
      int line = 0;
      for (byte[] part = in.readNBytes(1 << 16); part.length > 0; part = in.readNBytes(1 << 16)) {
        for (byte each : part) {
          line = each == '\n' || each == '\r' ? 0 : line + 1;
          if (line > MAX_LINE_BYTES) {
            throw new IOException("a line is longer than " + (MAX_LINE_BYTES >> 20) + " MiB");
          }
        }
        if (all.size() + part.length > limit) {
          throw new IOException("it is larger than " + (limit >> 20) + " MiB; the limit is an eighth of Java's heap, up to 1 GiB");
        }
        all.writeBytes(part);
      }
    }
    return all.toByteArray();
  }

  /** Decodes UTF-16 with a byte order mark, UTF-8, or else the Western code page of Windows. Non-breaking spaces become spaces. */
  private static String decode(byte[] bytes) {
    boolean utf16 = bytes.length > 0 && (bytes[0] == (byte) 0xff || bytes[0] == (byte) 0xfe);
    String text = new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    if (!utf16 && text.contains("\ufffd")) {
      text = new String(bytes, Charset.forName("windows-1252"));
    }
    return text.replace("\ufeff", "").replace('\u00a0', ' ').replace('\u202f', ' ');
  }

  private boolean hasColumns(List<String> wanted) {
    List<String> missing = header.missing(wanted);
    List<String> repeated = wanted.stream().filter(name -> Collections.frequency(header.names(), name) > 1).toList();
    if (!missing.isEmpty()) {
      report(header.line(), "has no column " + String.join(", ", missing), expected.advice().apply(header));
    } else if (!repeated.isEmpty()) {
      repeated.forEach(name -> report(header.line(), "has more than one column " + name + ": " + String.join(", ", header.titlesOf(name)),
          "remove or rename the others; " + expected.advice().apply(header)));
    }
    return missing.isEmpty() && repeated.isEmpty();
  }

  private void rows(String text, Consumer<Row> rows) {
    int line = header.line();
    try (Stream<CsvRecord> records = header.records(text)) {
      for (Iterator<CsvRecord> rest = records.iterator(); rest.hasNext(); ) {
        CsvRecord record = rest.next();
        line = header.line() + (int) record.getStartingLineNumber();
        row(record.getFields().stream().map(String::strip).toList(), line, rows);
      }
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
      report(line, "has " + values.size() + " values, but the header names " + columns, "correct the line");
    } else {
      rows.accept(new Row(values, line, problems));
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
