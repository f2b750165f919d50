package io.berth.manifests.internal;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.KindCatalogue;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The kinds that a simulation reads: the built-in ones, and those that plugins watch. */
public final class Kinds {

  /** Groups of the API server's own kinds that have no {@code .k8s.io} in their name. */
  private static final Set<String> BUILT_IN = Set.of("v1", "apps", "batch", "policy", "autoscaling", "extensions");

  private static final Map<String, ResourceKind<?>> TYPES = new LinkedHashMap<>();

  static {
    KindCatalogue.entries().forEach(entry -> entry.versions().forEach(kind -> TYPES.put(kind.apiVersion() + " " + kind.kind(), kind)));
  }

  private static final Map<String, String> GANG_SOURCES = Map.of(
      "scheduling.k8s.io/v1beta1 PodGroup", "the feature gate GenericWorkload",
      "scheduling.k8s.io/v1beta1 CompositePodGroup", "the feature gate CompositePodGroup",
      "scheduling.volcano.sh/v1beta1 PodGroup", "the plugin VolcanoPodGroups with --config",
      "scheduling.x-k8s.io/v1alpha1 PodGroup", "the plugin SchedulerPluginsPodGroups with --config");

  private final Map<String, ResourceKind<?>> ofPlugins = new LinkedHashMap<>();

  Kinds(Collection<ResourceKind<?>> watched) {
    watched.forEach(kind -> ofPlugins.put(kind.apiVersion() + " " + kind.kind(), kind));
  }

  /** Returns the kind as a plugin watches it, or {@code null}. */
  @Nullable ResourceKind<?> watched(String apiVersion, String kind) {
    return ofPlugins.get(apiVersion + " " + kind);
  }

  public static List<ResourceKind<?>> builtIn() {
    return List.copyOf(TYPES.values());
  }

  /** The type for a kind; {@code null} when it is not built in. */
  static @Nullable Class<? extends HasMetadata> type(String apiVersion, String kind) {
    ResourceKind<?> builtIn = TYPES.get(apiVersion + " " + kind);
    return builtIn == null ? null : builtIn.type();
  }

  static boolean isNamespaced(Class<?> type) {
    return Namespaced.class.isAssignableFrom(type);
  }

  /** Whether it is a list of some kind. */
  static boolean isList(String kind) {
    return kind.endsWith("List") && kind.length() >= 4;
  }

  /** Returns why objects of a kind are left out although users expect them to count, or {@code null} for any other kind. */
  @Nullable String whyIgnored(String apiVersion, String kind) {
    if (kind.equals("KubeSchedulerConfiguration")) {
      return "a KubeSchedulerConfiguration among the objects is not used; give it with --config";
    }
    if (apiVersion.startsWith("kustomize.config.k8s.io/")) {
      return "the kustomization is not applied; run: kubectl kustomize FOLDER | berth simulate -";
    }
    String name = apiVersion + " " + kind;
    if (Stream.of(KaiQueue.KIND, KaiPodGroup.KIND).anyMatch(kai -> name.equals(kai.apiVersion() + " " + kai.kind()))) {
      return "kind " + name + " is left out, because no profile enables QueueCapacity; enable it with --config, or use berth queues";
    }
    String source = GANG_SOURCES.get(name);
    if (source != null) {
      return "kind " + name + " is left out, so a gang is placed pod by pod; enable " + source;
    }
    if (apiVersion.startsWith("scheduling.k8s.io/v1alpha") && kind.endsWith("PodGroup")) {
      return "kind " + name + " is left out, so a gang is placed pod by pod; convert it to scheduling.k8s.io/v1beta1";
    }
    for (String known : Stream.concat(TYPES.keySet().stream(), ofPlugins.keySet().stream()).toList()) {
      if ((known.endsWith(" " + kind) && (isBuiltIn(apiVersion) || group(known).equals(group(name)))) || known.equalsIgnoreCase(name)) {
        return "kind " + name + " is not known, and the object is left out; only " + known + " is read";
      }
    }
    return name.matches("[\\w./-]+ [\\w-]+") ? null : "kind " + name + " is not known, and the object is left out";
  }

  /** Returns whether the API server itself has this group. */
  static boolean isBuiltIn(String apiVersion) {
    return BUILT_IN.contains(group(apiVersion)) || group(apiVersion).endsWith(".k8s.io");
  }

  private static String group(String apiVersion) {
    return apiVersion.split("[/ ]", -1)[0];
  }
}
