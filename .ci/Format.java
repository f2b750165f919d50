import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.eclipse.jdt.core.ToolFactory;
import org.eclipse.jdt.core.formatter.CodeFormatter;
import org.eclipse.jface.text.BadLocationException;
import org.eclipse.jface.text.Document;
import org.eclipse.text.edits.TextEdit;

/** The program behind {@code scripts/format}. Its arguments are {@code check} or {@code write}, and the files. */
final class Format {
  /** Wrapping one line can change the layout of the next, so a file is formatted until it is stable. */
  private static final int MOST_PASSES = 5;

  /** The formatter would move {@code @Nullable}, which belongs to a type, and {@code @Mixin} to lines of their own. */
  private static final Pattern ANNOTATION_AT_END = Pattern.compile("@\\w+$");

  private Format() {}

  public static void main(String[] args) throws IOException, BadLocationException {
    boolean check = args[0].equals("check");
    CodeFormatter formatter = ToolFactory.createCodeFormatter(options(), ToolFactory.M_FORMAT_EXISTING);
    int differing = 0;
    for (String file : List.of(args).subList(1, args.length)) {
      String source = Files.readString(Path.of(file));
      String formatted = format(formatter, source);
      if (!formatted.equals(source)) {
        differing++;
        System.out.println(file);
        if (!check) {
          Files.writeString(Path.of(file), formatted);
        }
      }
    }
    System.out.printf("format: %d of %d files %s%n", differing, args.length - 1, check ? "need scripts/format" : "were changed");
    System.exit(check && differing > 0 ? 1 : 0);
  }

  private static Map<String, String> options() throws IOException {
    var properties = new Properties();
    try (Reader in = Files.newBufferedReader(Path.of(".ci/format/options.properties"))) {
      properties.load(in);
    }
    Map<String, String> options = new HashMap<>();
    properties.forEach((name, value) -> options.put("org.eclipse.jdt.core.formatter." + name, value.toString()));
    List.of("source", "compliance", "codegen.targetPlatform").forEach(name -> options.put("org.eclipse.jdt.core.compiler." + name, "25"));
    return options;
  }

  /** Leaves a source with syntax errors to the compiler. */
  private static String format(CodeFormatter formatter, String source) throws BadLocationException {
    var document = new Document(source);
    String before = "";
    for (int pass = 0; pass < MOST_PASSES && !before.equals(document.get()); pass++) {
      before = document.get();
      TextEdit edit = formatter.format(CodeFormatter.K_COMPILATION_UNIT, before, 0, before.length(), 0, "\n");
      if (edit != null) {
        for (TextEdit change : edit.getChildren()) {
          if (ANNOTATION_AT_END.matcher(before.substring(before.lastIndexOf('\n', change.getOffset() - 1) + 1, change.getOffset())).find()
              && before.startsWith(" ", change.getOffset())) {
            edit.removeChild(change);
          }
        }
        edit.apply(document);
      }
    }
    return document.get();
  }
}
