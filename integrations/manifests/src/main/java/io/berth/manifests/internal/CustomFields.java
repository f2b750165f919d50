package io.berth.manifests.internal;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.ModelJson;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one object of a kind that only plugins read, except its metadata. Jackson binds them as it does on a real cluster, so the
 * class may be any that fabric8's client accepts.
 */
final class CustomFields {
  /** Also notices unknown fields in the PodGroups of Kubernetes, because a misspelt minimum means no gang. */
  private static final TreeBinder BINDER = new TreeBinder(KaiFields.strictSpecs(ModelJson.builder()).annotationIntrospector(
      TreeBinder.withoutAdditionalProperties(type -> type.getName().startsWith("io.fabric8.kubernetes.api.model.scheduling."))));

  private final ResourceKind<?> kind;
  private final Binder.Issues issues;
  private final Map<String, Object> fields = new LinkedHashMap<>();
  private final Map<String, Integer> lines = new HashMap<>();

  CustomFields(ResourceKind<?> kind, Binder.Issues issues) {
    this.kind = kind;
    this.issues = issues;
  }

  boolean namespaced() {
    return kind.namespaced();
  }

  /** Reads one field; the current token is its key. */
  void read(String name, Tokens tokens) {
    if (lines.put(name, tokens.line()) != null) {
      issues.duplicate(tokens.line(), name);
      fields.remove(name);
    }
    Object value = new DocumentTree(tokens, issues::duplicate).value(tokens.next());
    if (value != null) {
      fields.put(name, value);
    }
  }

  /** Returns the object, or {@code null} after reporting errors. */
  @Nullable HasMetadata bind(ObjectMeta metadata, int line) {
    fields.put("apiVersion", kind.apiVersion());
    fields.put("kind", kind.kind());
    HasMetadata object = BINDER.bind(fields, kind.type(), issue -> report(issue, line));
    if (object == null) {
      return null;
    }
    if (!kind.type().isInstance(object)) {
      String advice = "let the class extend CustomResource, or annotate it with @JsonDeserialize(using = ValueDeserializer.None.class)";
      issues.wrong(line, "", "cannot be read into " + kind.type().getName(), advice);
      return null;
    }
    if (object instanceof KaiPodGroup group) {
      KaiFields.check(group.getSpec(), lines.getOrDefault("spec", line), issues);
    } else if (object instanceof KaiQueue queue) {
      KaiFields.check(queue.getSpec(), lines.getOrDefault("spec", line), issues);
    }
    object.setMetadata(metadata);
    return object;
  }

  private void report(TreeBinder.Issue issue, int objectLine) {
    Integer line = lines.get(issue.path().replaceFirst("[.\\[].*", ""));
    if (!issue.unknownField()) {
      String advice = KaiFields.advice(kind, issue.path()).orElse("correct its value");
      issues.wrong(line == null ? objectLine : line, issue.path(), issue.text(), advice);
    } else if (line != null) { // a class need not have fields for apiVersion and kind
      issues.unknownField(line, issue.path(), issue.path().replaceAll("\\[\\d+]", "[]"));
    }
  }
}
