package io.berth.framework;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * A typed key of {@link CycleState}. Keys are compared by identity: make one constant per kind of data and share it.
 *
 * @param <T> the type of the data under this key
 */
public final class StateKey<T extends StateData<T>> {
  private static final AtomicInteger NEXT = new AtomicInteger();

  private final String name;
  private final int index = NEXT.getAndIncrement();

  private StateKey(String name) {
    this.name = name;
  }

  /**
   * A new key.
   *
   * @param name for error messages, by custom the plugin's name and the extension point, such as {@code PreFilterNodePorts}
   */
  public static <T extends StateData<T>> StateKey<T> of(String name) {
    return new StateKey<>(name);
  }

  /** Returns a new key for a value of any type that is never modified, so that copies of the cycle state share it. */
  public static <V> Immutable<V> ofImmutable(String name) {
    return new Immutable<>(of(name));
  }

  /**
   * A key for an immutable value, which need not implement {@link StateData}.
   *
   * @param <V> the type of the value
   */
  public static final class Immutable<V> {
    final StateKey<Shared<V>> key;

    private Immutable(StateKey<Shared<V>> key) {
      this.key = key;
    }

    @Override
    public String toString() {
      return key.name;
    }
  }

  record Shared<V>(V value) implements StateData<Shared<V>> {
    @Override
    public Shared<V> copy() {
      return this;
    }
  }

  /** The name given at creation. */
  public String name() {
    return name;
  }

  int index() {
    return index;
  }

  @Override
  public String toString() {
    return name;
  }
}
