package io.berth.whatif.internal.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Templates and escaping for the pages of Berth's own commands. */
public final class Markup {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(\\w+)}}");

  private Markup() {}

  /** Returns a template with each <code>{{name}}</code> replaced by its markup. */
  public static String fill(String template, Map<String, String> parts) {
    return PLACEHOLDER.matcher(resource(template)).replaceAll(place -> Matcher.quoteReplacement(parts.get(place.group(1))));
  }

  /** Returns the text in a form that is safe in an element and in a double-quoted attribute. */
  public static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace("\"", "&quot;");
  }

  /** Returns a template, style sheet or script. */
  public static String resource(String name) {
    try (InputStream in = Markup.class.getResourceAsStream("/io/berth/whatif/internal/page/" + name)) {
      if (in == null) {
        throw new IllegalStateException("the jar has no " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
