package io.berth.cluster.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.IoErrors;
import io.berth.objects.internal.ModelJson;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Parses and prints the YAML and JSON that holds credentials. Errors name a position and never quote the text. */
final class Documents {
  static final KubernetesSerialization FORMAT = new KubernetesSerialization();

  private static final Pattern POSITION = Pattern.compile("line:? (\\d+), column:? (\\d+)");

  private Documents() {}

  /** Reads a kubeconfig; a file without a document is an empty one. */
  static Config readKubeconfig(Path file) throws AccessException {
    String text = read(file.toString(), file.toString());
    try {
      return text.isBlank() ? new Config() : requireNonNullElse(FORMAT.unmarshal(text, Config.class), new Config());
    } catch (RuntimeException malformed) {
      throw new AccessException(file + ": is no kubeconfig: " + position(malformed));
    }
  }

  private static String position(RuntimeException malformed) {
    for (Throwable t = malformed; t != null; t = t.getCause()) {
      List<String> path = pathOf(t);
      if (path.size() > 1) {
        return String.join("", path).substring(1) + " has the wrong type";
      }
    }
    Matcher at = POSITION.matcher(AccessException.reason(malformed));
    return at.find() ? "invalid syntax at line " + at.group(1) + ", column " + at.group(2) : "it is to have clusters, users and contexts";
  }

  /** Returns the steps to the value that either version of Jackson could not bind. */
  private static List<String> pathOf(Throwable failure) {
    if (ModelJson.ON_JACKSON_2 && failure instanceof com.fasterxml.jackson.databind.JsonMappingException mapping) {
      return mapping.getPath().stream().map(step -> step(step.getFieldName(), step.getIndex())).toList();
    }
    return failure instanceof JacksonException jackson
        ? jackson.getPath().stream().map(step -> step(step.getPropertyName(), step.getIndex())).toList()
        : List.of();
  }

  private static String step(@Nullable String field, int index) {
    return field == null ? "[" + index + "]" : "." + field;
  }

  /** Reads a file that messages call {@code what}. */
  static String read(String what, String file) throws AccessException {
    try {
      return new String(Files.readAllBytes(Path.of(file)), UTF_8);
    } catch (IOException | InvalidPathException e) {
      throw new AccessException(what + ": cannot be read (" + IoErrors.describe(e) + "); check the file and its permissions");
    }
  }

  /** Returns the PEM text of {@code field}, which names a file, or of {@code field-data}; empty if neither is set. */
  static String pem(String field, @Nullable String file, @Nullable String data) throws AccessException {
    if (data != null && !data.isEmpty()) {
      try {
        return new String(Base64.getDecoder().decode(data.replaceAll("\\s", "")), UTF_8);
      } catch (IllegalArgumentException e) {
        throw new AccessException(field + "-data is not valid base64; encode the PEM text, or name its file in " + field);
      }
    }
    return file == null || file.isEmpty() ? "" : readNonEmpty(field, file);
  }

  /** Returns the trimmed content of the file that a field names. */
  static String readNonEmpty(String field, String file) throws AccessException {
    String text = read(field + " " + file, file).strip();
    if (text.isEmpty()) {
      throw new AccessException(field + " " + file + ": is empty; check the program that writes it");
    }
    return text;
  }

  /** Returns the object in a text, or an empty map if the text is anything else. */
  static Map<?, ?> object(String text) {
    try {
      Map<?, ?> object = FORMAT.unmarshal(text, Map.class);
      return object == null ? Map.of() : object;
    } catch (RuntimeException malformed) {
      return Map.of();
    }
  }

  /** Returns a text field of an object; empty if it is absent. */
  static String text(Map<?, ?> object, String field) {
    return object.get(field) instanceof String text ? text : "";
  }
}
