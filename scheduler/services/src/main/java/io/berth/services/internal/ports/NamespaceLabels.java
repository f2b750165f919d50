package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import java.util.Map;
import java.util.function.Function;

/** The labels of namespaces, from the plugin that watches them for pod affinities. Without it, only the name label is known. */
public final class NamespaceLabels {
  private Function<String, Map<String, String>> source = name -> Map.of("kubernetes.io/metadata.name", name);

  /** Returns the one instance of the handle's scheduler. */
  public static NamespaceLabels of(Handle handle) {
    return handle.shared(NamespaceLabels.class, NamespaceLabels::new);
  }

  public void readFrom(Function<String, Map<String, String>> labelsByName) {
    source = labelsByName;
  }

  public Map<String, String> get(String namespace) {
    return source.apply(namespace);
  }
}
