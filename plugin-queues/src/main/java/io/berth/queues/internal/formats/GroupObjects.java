package io.berth.queues.internal.formats;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.GoDurations;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.framework.podgroup.PodGroupSource.Resolution;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.queues.internal.accounting.ObjectChanges;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The trees that a source makes of the objects of one kind. Each is built once for each version of its object's spec. */
public final class GroupObjects<T extends HasMetadata> {
  private static final int MOST_ENTRIES = 1_000;

  public static final String DELAY_ANNOTATION = AnnotationKeys.PREEMPTION_DELAY;
  public static final String DELAY_FIELD = "preemptionDelay";
  /** A standby may wait long for its start. */
  private static final int MAX_MISSING = 10_000;

  private final ResourceKind<T> kind;
  private final Informer<T> informer;
  private final Function<T, PodGroupInfo> build;
  private final Map<String, Tree> trees = new HashMap<>();
  private final Consumer<String> changed;
  /** The missing objects that pods have named before the start, when it is not known yet whether the cluster has the kind. */
  private @Nullable Set<String> missingAtStart = new TreeSet<>();

  /** A tree with its leaves by name, or why the object is invalid. */
  private record Tree(@Nullable PodGroupInfo root, Map<String, PodGroupInfo> leaves, String problem) {}

  /** Follows the kind. The links of its pods are the objects' keys. {@code build} throws IllegalArgumentException for an invalid spec. */
  public GroupObjects(Handle handle, String source, ResourceKind<T> kind, Function<T, Object> spec, Function<T, PodGroupInfo> build) {
    this.kind = kind;
    this.informer = handle.informer(kind);
    this.build = build;
    this.changed = key -> handle.podGroups().changed(source, key);
    onChange(informer, spec, object -> {
      String key = keyOf(object);
      trees.remove(key);
      changed.accept(key);
    });
  }

  /** Calls the action for each object that is created or deleted, or whose spec changes. */
  public static <O> void onChange(Informer<O> informer, Function<O, Object> spec, Consumer<O> action) {
    ObjectChanges.follow(informer, spec, (before, after) -> action.accept(after == null ? requireNonNull(before) : after));
  }

  public static String keyOf(HasMetadata object) {
    return object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
  }

  public Informer<T> informer() {
    return informer;
  }

  /** Returns the object with this {@code namespace/name}, or {@code null}. */
  public @Nullable T get(@Nullable String key) {
    int slash = key == null ? -1 : key.indexOf('/');
    return key == null || slash < 0 ? null : informer.get(key.substring(0, slash), key.substring(slash + 1));
  }

  public @Nullable ObjectRef<T> ref(@Nullable String key) {
    T object = get(key);
    return object == null ? null : ObjectRef.of(kind, object);
  }

  /** Returns the period in the annotation of the object with this {@code namespace/name}, or the empty string. */
  public String stalenessGracePeriod(@Nullable String key) {
    T object = get(key);
    return object == null ? "" : text(object.getMetadata().getAnnotations(), PodGroupSource.STALENESS_GRACE_PERIOD);
  }

  /** Must be called when the scheduler starts. */
  public void start() {
    if (missingAtStart != null && !informer.isAvailable()) {
      missingAtStart.forEach(changed);
    }
    missingAtStart = null;
  }

  /** Builds all trees again, because another input has changed. */
  public void rebuildAll() {
    List<String> keys = trees.keySet().stream().sorted().toList();
    trees.clear();
    keys.forEach(changed);
  }

  /** Returns the end of a message about an object that the informer lacks, with advice. The link is the field that names the object. */
  public static String whyMissing(Informer<?> informer, ResourceKind<?> kind, String link) {
    return informer.isAvailable()
        ? "does not exist; create it or correct the " + link
        : "cannot be read; install the CustomResourceDefinition of " + kind + ", and grant list and watch";
  }

  /**
   * Returns the pod's place in the named group.
   *
   * @param link the label or annotation that names the group, for messages
   * @param leaf returns the pod's leaf in a tree, given its leaves by name; it may throw IllegalArgumentException
   */
  public Resolution resolve(PodInfo pod, String name, String link, Function<Map<String, PodGroupInfo>, PodGroupInfo> leaf) {
    String key = pod.namespace() + "/" + name;
    T object = informer.get(pod.namespace(), name);
    if (object == null) {
      if (missingAtStart != null && missingAtStart.size() < MAX_MISSING) {
        missingAtStart.add(key);
      }
      return new Resolution.Blocked("PodGroup " + key + " " + whyMissing(informer, kind, link));
    }
    Tree tree = trees.computeIfAbsent(key, _ -> tree(object));
    try {
      if (tree.root == null) {
        return new Resolution.Blocked("PodGroup " + key + ": " + tree.problem);
      }
      return tree.root.children().isEmpty() ? flat(tree.root) : new Resolution.Member(tree.root, leaf.apply(tree.leaves));
    } catch (IllegalArgumentException e) {
      return new Resolution.Blocked("PodGroup " + key + ": " + e.getMessage());
    }
  }

  /** KAI and Volcano create a group for nearly every pod. One that asks for nothing leaves its pods on the faster path of single pods. */
  public static Resolution flat(PodGroupInfo root) {
    return root.minPods() <= 1 && !root.hasTopology() ? Resolution.NONE : new Resolution.Member(root, root);
  }

  private Tree tree(T object) {
    try {
      PodGroupInfo root = build.apply(object);
      Map<String, PodGroupInfo> leaves = new TreeMap<>();
      root.tree().filter(node -> node.children().isEmpty()).forEach(node -> leaves.put(node.name(), node));
      return new Tree(root, leaves, "");
    } catch (IllegalArgumentException e) {
      return new Tree(null, Map.of(), String.valueOf(e.getMessage()));
    }
  }

  public static PodGroupInfo.Builder root(HasMetadata object) {
    return PodGroupInfo.builder("PodGroup", keyOf(object));
  }

  public static String annotation(PodInfo pod, String key) {
    return text(pod.pod().getMetadata().getAnnotations(), key);
  }

  public static String text(@Nullable Map<?, ?> fields, String name) {
    return fields == null ? "" : Objects.toString(fields.get(name), "");
  }

  public static int number(Map<?, ?> fields, String name, int absent) {
    String text = text(fields, name);
    if (!text.matches("\\d{0,9}")) {
      throw new IllegalArgumentException(name + " is \"" + text + "\"; use a whole number from 0 to 999999999");
    }
    return text.isEmpty() ? absent : Integer.parseInt(text);
  }

  /** Returns the duration, or {@code null} if the text is invalid or negative. */
  public static @Nullable Duration parseDelay(String text) {
    Duration delay = text.isEmpty() ? null : GoDurations.parse(text);
    return delay == null || delay.isNegative() ? null : delay;
  }

  public static Map<?, ?> object(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof Map<?, ?> object ? object : Map.of();
  }

  /** Throws IllegalArgumentException if a field of a spec is too large. Such fields are read again for each pod of the group. */
  static void requireFewEntries(String field, int entries) {
    if (entries > MOST_ENTRIES) {
      throw new IllegalArgumentException(
          "spec." + field + " has " + entries + " entries, and the limit is " + MOST_ENTRIES + "; use fewer");
    }
  }
}
