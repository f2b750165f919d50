package io.berth.app.manifest;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Chooses the files of a folder or an archive to read, and warns about the others that may hold objects. Paths are relative to the folder,
 * with slashes.
 */
final class FolderFiles {
  /** The number of bytes by which a file with another name is judged. */
  static final int HEAD = 4096;

  private static final Pattern MANIFEST = Pattern.compile("\\.(ya?ml|json)(\\.gz)?$");
  private static final Pattern HIDDEN = Pattern.compile("(^|/)\\.(?!\\.?/)");

  /** Git's files, the copies behind a mounted ConfigMap, macOS's attributes, prose, programs and logs. */
  private static final Pattern UNRELATED = Pattern.compile(
      "(^|/)(\\.git/|\\.\\.[^/]|\\._)|\\.(md|rst|adoc|html|go|java|py|sh|jar|docx|xlsx|pptx|log|log\\.gz)$|(^|/)logs\\.txt$");

  private static final Pattern OBJECT = Pattern.compile("(^|[-{,] ?|  )\"?(apiVersion|rawObjects|metadata)\"? ?:", Pattern.MULTILINE);

  private final List<String> passedOver = new ArrayList<>();

  static boolean isManifest(String path) {
    return !isHidden(path) && MANIFEST.matcher(path.toLowerCase(Locale.ROOT)).find();
  }

  static boolean isHidden(String path) {
    return HIDDEN.matcher(path).find();
  }

  /** Returns whether the name alone shows that a file, which is not named as a manifest, holds no objects. */
  static boolean isUnrelated(String path) {
    return UNRELATED.matcher(path.toLowerCase(Locale.ROOT)).find();
  }

  /** Returns whether the first bytes of a file are text with the fields of an object, in UTF-8 or UTF-16. */
  static boolean showsObjects(byte[] head) {
    return OBJECT.matcher(new String(head, StandardCharsets.ISO_8859_1).replaceAll("[^\\s!-~]", "")).find();
  }

  static boolean mayHoldObjects(byte[] head) {
    return Packing.of(head) != Packing.NONE || showsObjects(head);
  }

  void passOver(String name) {
    passedOver.add(name);
  }

  /** Names the files that were passed over in one warning. */
  void report(String advice, Problems problems) {
    if (!passedOver.isEmpty()) {
      String names = passedOver.stream().limit(Problems.CAP).collect(Collectors.joining(", "));
      String more = passedOver.size() > Problems.CAP ? " and " + (passedOver.size() - Problems.CAP) + " more" : "";
      problems.warning(names, new Problem(null, "", "", "left out, but may hold objects: " + names + more, advice));
    }
  }
}
