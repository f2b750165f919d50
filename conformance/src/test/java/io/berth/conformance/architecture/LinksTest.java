package io.berth.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Links in Markdown files, and paths of pages in sources and scripts, lead to files and headings that exist. */
final class LinksTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern CODE_BLOCK = Pattern.compile("^```.*?^```$", Pattern.MULTILINE | Pattern.DOTALL);
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);
  private static final Pattern PAGE = Pattern.compile("(?<![\\w.-]/|\\w)docs/[\\w/-]+\\.md(#[\\w-]+)?");
  private static final Pattern TEXT_FILE = Pattern.compile("[^.]+|.*\\.(java|md|xml|ya?ml|py|sh|js|txt|tpl)");

  @Test
  void everyLinkLeadsToAFileAndItsHeading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : files(ROOT, Pattern.compile(".*\\.md"))) {
      for (String link : LINK.matcher(prose(page)).results().map(found -> found.group(1)).toList()) {
        if (!resolves(page.getParent(), link.startsWith("#") ? page.getFileName() + link : link)) {
          broken.add(ROOT.relativize(page) + ": " + link);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPageThatASourceNamesExists() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : files(ROOT, TEXT_FILE)) {
      String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
      for (var found = PAGE.matcher(text.contains("docs/") ? text : ""); found.find();) {
        if (!resolves(ROOT, found.group())) {
          broken.add(ROOT.relativize(file) + ": " + found.group());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path docs = ROOT.resolve("docs");
    String index = Files.readString(docs.resolve("README.md"));

    assertThat(files(docs, Pattern.compile("(?!README|\\d{4}-).*\\.md")))
        .isNotEmpty()
        .allSatisfy(page -> assertThat(index).contains("](" + docs.relativize(page).toString().replace('\\', '/') + ")"));
  }

  private static boolean resolves(Path folder, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = folder.resolve(parts[0]);
    return Files.exists(target)
        && (parts.length == 1 || HEADING.matcher(prose(target)).results().anyMatch(found -> anchor(found.group(1)).equals(parts[1])));
  }

  /** Returns the anchor that GitHub gives a heading. */
  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  /** Returns the files with such a name, except those in hidden folders and in build output. */
  private static List<Path> files(Path start, Pattern name) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(start, new SimpleFileVisitor<>() {
      @Override
      public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
        boolean skipped = !folder.equals(start) && folder.getFileName().toString().matches("target|\\..*");
        return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
      }

      @Override
      public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        if (attributes.isRegularFile() && name.matcher(file.getFileName().toString()).matches()) {
          files.add(file);
        }
        return FileVisitResult.CONTINUE;
      }
    });
    return files;
  }
}
