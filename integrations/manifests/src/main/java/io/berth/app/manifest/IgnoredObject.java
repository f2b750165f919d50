package io.berth.app.manifest;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The little that is read of an object whose kind is left out: its name, and the signs that it would give pods. */
final class IgnoredObject {
  private static final Pattern REPLICATES_DATA = Pattern.compile(".*(Topic|Stream|Consumer|KeyValue|Bucket|Store)");

  private String namespace = "";
  private String name = "";
  private boolean holdsPodTemplate;
  private boolean hasReplicas;
  private boolean hasMinimumReplicas;
  private boolean isLive;

  /** Reads the value of a top-level field. */
  void read(String field, Tokens tokens) {
    Token first = tokens.next();
    if (first == Token.BEGIN_MAP && field.equals("metadata")) {
      readNames(tokens);
    } else if (first == Token.BEGIN_MAP && field.equals("spec")) {
      findPodTemplate(tokens);
    } else {
      tokens.skip(first);
    }
  }

  private void readNames(Tokens tokens) {
    while (tokens.next() == Token.KEY) {
      String key = tokens.text();
      Token value = tokens.next();
      if (value == Token.TEXT && key.equals("name")) {
        name = tokens.text();
      } else if (value == Token.TEXT && key.equals("namespace")) {
        namespace = tokens.text();
      }
      isLive |= key.equals("uid");
      tokens.skip(value);
    }
  }

  /** A template shows by a list of containers, or by its field's name, since operators often supply the containers themselves. */
  private void findPodTemplate(Tokens tokens) {
    String key = "";
    for (int depth = 1; depth > 0;) {
      Token token = tokens.next();
      holdsPodTemplate |= (token == Token.BEGIN_LIST && key.equals("containers"))
          || (token == Token.BEGIN_MAP && key.toLowerCase(Locale.ROOT).contains("podtemplate"));
      hasReplicas |= token == Token.INTEGER && List.of("replicas", "instances").contains(key);
      hasReplicas |= token == Token.BEGIN_LIST && key.equals("nodeSets");
      hasMinimumReplicas |= token == Token.INTEGER && key.startsWith("minReplica") && !tokens.text().matches("[01]");
      key = token == Token.KEY ? tokens.text() : "";
      switch (token) {
        case BEGIN_MAP, BEGIN_LIST -> depth++;
        case END_MAP, END_LIST -> depth--;
        case END -> depth = 0;
        case KEY, TEXT, INTEGER, FLOAT, BOOLEAN, NULL -> {
        }
      }
    }
  }

  /** Returns whether the object would give pods. A definition only has the schema of a template. */
  boolean isWorkload(String kind) {
    return holdsPodTemplate && !kind.equals("CustomResourceDefinition");
  }

  String subject(String kind, String defaultNamespace) {
    return Manifest.subject(kind, namespace.isEmpty() ? defaultNamespace : namespace, name);
  }

  /** Reports the object. The pods of one that comes from an API server exist, so they are not missing from the input. */
  void report(String apiVersion, String kind, Origin origin, Kinds kinds, Problems problems) {
    String type = apiVersion + " " + kind;
    String why = kinds.whyIgnored(apiVersion, kind);
    if (why == null && !isLive && (isWorkload(kind) || (hasReplicas && !REPLICATES_DATA.matcher(kind).matches()))) {
      why = "kind " + type + " is not known, and the object is left out although it "
          + (holdsPodTemplate ? "holds a pod template; describe its pods" : "has replicas; if they are pods, describe them")
          + " with --workload-rules";
    } else if (why == null && !isLive && hasMinimumReplicas) {
      why = "kind " + type + " is not simulated, so its minimum does not apply; give its workload that many replicas";
    }
    if (why != null) {
      problems.guess("kind " + type, new Problem(origin, "", "", why, ""));
    } else {
      problems.harmlessKind(type, Kinds.isBuiltIn(apiVersion) ? "not used by the simulation" : "not known", origin);
    }
  }
}
