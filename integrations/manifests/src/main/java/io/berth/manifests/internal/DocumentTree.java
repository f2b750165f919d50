package io.berth.manifests.internal;

import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.objects.internal.IoErrors;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a small file with one YAML or JSON document as maps, lists, text, whole numbers, numbers and truth values. */
public final class DocumentTree {
  private static final Pattern DIGITS = Pattern.compile("\\d+");

  private final Tokens tokens;
  private final BiConsumer<Integer, String> duplicateKey;

  DocumentTree(Tokens tokens) {
    this(tokens, (line, key) -> {
      throw new MalformedException(line, key + " is given twice", "remove one of them");
    });
  }

  /** Creates a reader that passes line and name of a repeated key to the callback, and keeps the last value. */
  DocumentTree(Tokens tokens, BiConsumer<Integer, String> duplicateKey) {
    this.tokens = tokens;
    this.duplicateKey = duplicateKey;
  }

  /** Reads the document; {@code null} when it cannot be read or is no object, which is told. Fields that are empty are left out. */
  public static @Nullable Map<String, Object> read(Source source, Problems problems) {
    List<Map<String, Object>> documents = read(source, 1, problems);
    return documents == null ? null : documents.get(0);
  }

  /** Reads one document or more, in the same way. */
  public static @Nullable List<Map<String, Object>> readAll(Source source, Problems problems) {
    return read(source, Integer.MAX_VALUE, problems);
  }

  private static @Nullable List<Map<String, Object>> read(Source source, int most, Problems problems) {
    try (var in = source.opener().open()) {
      var splitter = new DocumentSplitter(in);
      List<Map<String, Object>> found = new ArrayList<>();
      while (splitter.next()) {
        Tokens tokens = Syntax.tokens(source, splitter);
        Token first = tokens.next();
        if (first == Token.END || first == Token.NULL) {
          continue;
        }
        if (first != Token.BEGIN_MAP || found.size() == most) {
          String what = found.size() == most ? "has more than one document" : "is " + first.noun() + ", but must be an object";
          String advice = ObjectIssues.adviceOnSpaces(tokens.text(), "correct the file");
          problems.error(new Problem(new Origin(source.name(), 0, 0, tokens.line()), "", "", what, advice));
          return null;
        }
        found.add(new DocumentTree(tokens).map());
        tokens.next();
      }
      if (!found.isEmpty()) {
        return found;
      }
      problems.error(Problem.ofFile(source.name(), "is empty", "name a file that is not"));
    } catch (MalformedException e) {
      problems.error(new Problem(new Origin(source.name(), 0, 0, e.line()), "", "", String.valueOf(e.getMessage()), e.advice()));
    } catch (IOException e) {
      problems.error(Problem.ofFile(source.name(), "cannot be read (" + IoErrors.describe(e) + ")", "check the file"));
    }
    return null;
  }

  private Map<String, Object> map() {
    var map = new LinkedHashMap<String, Object>();
    for (Token token = tokens.next(); token == Token.KEY; token = tokens.next()) {
      String key = tokens.text();
      int line = tokens.line();
      Object value = value(tokens.next());
      if (value == null && !map.isEmpty() && DIGITS.matcher(key).matches()) { // as in {quota: 4,5}
        throw new MalformedException(line, "the comma before " + key + " ends the number", "write it like 4.5 or 1000");
      }
      if ((value == null ? map.remove(key) : map.put(key, value)) != null) {
        duplicateKey.accept(line, key);
      }
    }
    return map;
  }

  @Nullable Object value(Token token) {
    return switch (token) {
      case BEGIN_MAP -> map();
      case BEGIN_LIST -> list();
      case TEXT -> tokens.text();
      case INTEGER -> tokens.text().length() > YamlScalars.LONGEST ? tokens.text() : whole(new BigInteger(tokens.text()));
      case FLOAT -> decimal();
      case BOOLEAN -> Boolean.valueOf(tokens.text());
      case NULL, END, END_MAP, END_LIST, KEY -> null;
    };
  }

  private Object decimal() {
    BigInteger whole = YamlScalars.wholeValue(tokens.text());
    if (whole != null && whole.bitLength() < Long.SIZE) {
      return whole.longValue();
    }
    try {
      return Double.valueOf(tokens.text().replace("_", ""));
    } catch (NumberFormatException e) {
      throw new MalformedException(tokens.line(), tokens.text() + " is not a finite number", "write it like 0.5, or put it in quotes");
    }
  }

  private static Object whole(BigInteger number) {
    return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
  }

  private List<@Nullable Object> list() {
    var list = new ArrayList<@Nullable Object>();
    for (Token token = tokens.next(); token != Token.END_LIST && token != Token.END; token = tokens.next()) {
      list.add(value(token));
    }
    return list;
  }
}
