package io.berth.manifests;

import io.berth.manifests.internal.GeneratedNames;
import io.berth.objects.internal.KindCatalogue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The objects of an input in its order, each of them once. Objects that have a prefix for a name get one. Not thread-safe.
 */
public final class Inventory implements ManifestSink {

  private final Problems problems;
  private final List<Manifest> manifests = new ArrayList<>();
  private final List<Manifest> withGeneratedNames = new ArrayList<>();
  private final Map<String, Integer> positions = new HashMap<>();
  private final BinaryOperator<Manifest> merge;
  private final Map<String, Manifest> byUid = new HashMap<>();
  private @Nullable Manifest defaultClass;
  private final GeneratedNames names = new GeneratedNames();

  /** Creates an inventory in which an object that is given again replaces the earlier one. */
  public Inventory(Problems problems) {
    this(problems, Inventory::laterOf);
  }

  /** Creates an inventory that combines an object with a later manifest of the same name by the given function. */
  public Inventory(Problems problems, BinaryOperator<Manifest> merge) {
    this.problems = problems;
    this.merge = merge;
  }

  /** Adds an object. An object that is given again keeps its position, and causes a warning. */
  @Override
  public void accept(Manifest manifest) {
    var meta = manifest.object().getMetadata();
    if (meta.getName() == null || meta.getName().isEmpty()) {
      String scope = key(manifest.object(), "");
      meta.setName(names.next(scope, meta.getGenerateName(), name -> positions.containsKey(key(manifest.object(), name))));
      withGeneratedNames.add(manifest);
    }
    Integer position = positions.putIfAbsent(key(manifest.object(), meta.getName()), manifests.size());
    if (position == null) {
      manifests.add(manifest);
      checkUid(manifest, meta.getUid());
      checkDefault(manifest);
    } else {
      manifests.set(position, combine(manifests.get(position), manifest));
    }
  }

  @Override
  public void broken(Manifest manifest) {
    var meta = manifest.object().getMetadata();
    if (!positions.containsKey(key(manifest.object(), meta.getName()))) {
      checkUid(manifest, meta.getUid());
    }
  }

  /** Puts a changed copy in the place of the object with its kind and name, which must be there. */
  public void replace(HasMetadata object) {
    int position = Objects.requireNonNull(positions.get(key(object, object.getMetadata().getName())), "no such object");
    manifests.set(position, new Manifest(object, manifests.get(position).origin()));
  }

  private Manifest combine(Manifest earlier, Manifest later) {
    String uid = later.object().getMetadata().getUid();
    boolean live = Manifest.isLive(later.object());
    if (live && uid.equals(earlier.object().getMetadata().getUid())) {
      warn(later, "is the same object as at " + earlier.origin(), "it is read once");
      return earlier;
    }
    String what = "is also at " + earlier.origin();
    if (live) {
      warn(later, what, "the later one is used; name a dump before the manifests that change it");
      checkUid(later, uid);
      return later;
    } else if (earlier.object() instanceof Pod pod) {
      warn(later, what, "only its labels are added, since a pod's spec cannot be changed; rename it if it is another pod");
      return new Manifest(pod.edit().editMetadata().addToLabels(later.object().getMetadata().getLabels()).endMetadata().build(),
          earlier.origin());
    }
    warn(later, what, "the later one is applied over it, as by kubectl");
    return merge.apply(earlier, later);
  }

  private void warn(Manifest manifest, String what, String advice) {
    problems.warning(advice, new Problem(manifest.origin(), manifest.subject(), "", what, advice));
  }

  private static Manifest laterOf(Manifest earlier, Manifest later) {
    later.object().getMetadata().setUid(earlier.object().getMetadata().getUid());
    return later;
  }

  /** A cluster may have two such classes when they were created at once, so that this is no error. */
  private void checkDefault(Manifest manifest) {
    if (manifest.object() instanceof PriorityClass c && Boolean.TRUE.equals(c.getGlobalDefault())) {
      if (defaultClass == null) {
        defaultClass = manifest;
      } else {
        String what = "is true, as of " + defaultClass.subject() + " (" + defaultClass.origin() + "); an API server takes one";
        problems.warning(
            "second default class",
            new Problem(manifest.origin(), manifest.subject(), "globalDefault", what, "the one with the lower value counts"));
      }
    }
  }

  /** Two objects with one UID come of copying one and giving it another name; whoever goes by UIDs would take them for one. */
  private void checkUid(Manifest manifest, @Nullable String uid) {
    Manifest owner = uid == null || uid.isEmpty() ? null : byUid.putIfAbsent(uid, manifest);
    if (owner != null) {
      problems.error(
          new Problem(
              manifest.origin(),
              manifest.subject(),
              "metadata.uid",
              "is also the UID of " + owner.subject() + " (" + owner.origin() + ")",
              "remove it, if this is meant to be a new object"));
    }
  }

  /** All objects, in the order of the input. */
  public List<Manifest> manifests() {
    return Collections.unmodifiableList(manifests);
  }

  /** Returns the objects that had only {@code generateName}, and got their name here. */
  public List<Manifest> withGeneratedNames() {
    return Collections.unmodifiableList(withGeneratedNames);
  }

  /** The objects of one type, in the order of the input. */
  public <T extends HasMetadata> List<T> all(Class<T> type) {
    return manifests.stream().map(Manifest::object).filter(type::isInstance).map(type::cast).toList();
  }

  /** The object of that built-in kind, namespace (empty for a kind without) and name; {@code null} when there is none. */
  public @Nullable HasMetadata find(String kind, String namespace, String name) {
    Integer position = positions.get(kind + "/" + namespace + "/" + name);
    return position == null ? null : manifests.get(position).object();
  }

  private static String key(HasMetadata object, String name) {
    String namespace = object.getMetadata().getNamespace();
    // Custom kinds of different groups may share a name, with each other or with a built-in kind.
    String kind = KindCatalogue.of(object) != null ? object.getKind() : object.getKind() + "." + object.getApiVersion();
    return kind + "/" + (namespace == null ? "" : namespace) + "/" + name;
  }
}
