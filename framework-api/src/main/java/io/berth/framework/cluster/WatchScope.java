package io.berth.framework.cluster;

import io.berth.framework.selector.Selector;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one kind that a plugin watches: all of them, or those in a namespace, with a name, or with certain labels. A narrow scope
 * saves memory, and one in a namespace needs permissions in that namespace only. Immutable; equal by content.
 *
 * <p>An object whose labels stop matching is reported as deleted, and one whose labels begin to match as added.
 *
 * @param <T> the class of the objects
 * @see ResourceKind#inNamespace
 */
public final class WatchScope<T extends HasMetadata> {
  private final ResourceKind<T> kind;
  private final @Nullable String namespace;
  private final @Nullable String name;
  private final Selector selector;

  WatchScope(ResourceKind<T> kind, @Nullable String namespace, @Nullable String name, Selector selector) {
    this.kind = kind;
    this.namespace = namespace;
    this.name = name;
    this.selector = selector;
  }

  /**
   * Returns this scope, limited to one namespace.
   *
   * @throws IllegalArgumentException if the kind is cluster-scoped or the namespace is blank
   */
  public WatchScope<T> inNamespace(String value) {
    if (!kind.namespaced()) {
      throw new IllegalArgumentException(
          kind + " is cluster-scoped; leave out inNamespace, or let " + kind.type().getSimpleName() + " implement Namespaced");
    }
    return new WatchScope<>(kind, notBlank("namespace", value), name, selector);
  }

  /**
   * Returns this scope, limited to objects with one name.
   *
   * @throws IllegalArgumentException if the name is blank
   */
  public WatchScope<T> named(String value) {
    return new WatchScope<>(kind, namespace, notBlank("name", value), selector);
  }

  /**
   * Returns this scope, limited to objects whose labels match this selector as well as those given before.
   *
   * @throws IllegalArgumentException for {@link Selector#nothing()}, which an API server cannot express
   */
  public WatchScope<T> matching(Selector labels) {
    if (labels.isNothing()) {
      throw new IllegalArgumentException("the selector for " + kind + " matches nothing; use Selector.everything() for all objects");
    }
    return new WatchScope<>(kind, namespace, name, selector.and(labels.requirements()));
  }

  private String notBlank(String what, String value) {
    if (Objects.requireNonNull(value, what).isBlank()) {
      throw new IllegalArgumentException("the " + what + " for a watch of " + kind + " is empty; leave it out to watch every " + what);
    }
    return value;
  }

  /** Returns the kind of the objects. */
  public ResourceKind<T> kind() {
    return kind;
  }

  /** Returns the namespace, or {@code null} for all namespaces. */
  public @Nullable String namespace() {
    return namespace;
  }

  /** Returns the name, or {@code null} for any name. */
  public @Nullable String name() {
    return name;
  }

  /** Returns the label selector; {@link Selector#everything()} unless one was given. */
  public Selector selector() {
    return selector;
  }

  /** Returns whether the scope contains every object of its kind. */
  public boolean isAll() {
    return namespace == null && name == null && selector.isEverything();
  }

  /** Returns whether the object is in this scope. */
  public boolean contains(T object) {
    ObjectMeta meta = object.getMetadata();
    return (namespace == null || namespace.equals(meta.getNamespace()))
        && (name == null || name.equals(meta.getName()))
        && selector.matches(Objects.requireNonNullElse(meta.getLabels(), Map.of()));
  }

  /** Returns a live view of the objects of an informer that are in this scope. */
  public Informer<T> view(Informer<T> all) {
    return isAll() ? all : new ScopedInformer<>(this, all);
  }

  /** Returns a sink for all objects of the kind that passes on the events of this scope. */
  public EventSink<T> filter(EventSink<T> sink) {
    return isAll() ? sink : new ScopedSink<>(this, sink);
  }

  /** Classifies an update: the object enters this scope, changes within it, leaves it, or stays outside. */
  void update(T before, T after, Consumer<T> entered, BiConsumer<T, T> changed, Consumer<T> left) {
    boolean was = contains(before);
    boolean is = contains(after);
    if (was && is) {
      changed.accept(before, after);
    } else if (is) {
      entered.accept(after);
    } else if (was) {
      left.accept(before);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof WatchScope<?> that
        && kind.equals(that.kind)
        && Objects.equals(namespace, that.namespace)
        && Objects.equals(name, that.name)
        && selector.equals(that.selector);
  }

  @Override
  public int hashCode() {
    return Objects.hash(kind, namespace, name, selector);
  }

  @Override
  public String toString() {
    return kind
        + (name == null ? "" : " named " + name)
        + (namespace == null ? "" : " in namespace " + namespace)
        + (selector.isEverything() ? "" : " with labels " + selector);
  }
}
