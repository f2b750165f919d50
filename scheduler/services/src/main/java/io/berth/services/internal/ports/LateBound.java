package io.berth.services.internal.ports;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A value that plugins provide while they are created. They are created in any order, so a class keeps this supplier, and reads
 * another plugin's value only once the scheduler runs. It is neutral until a plugin provides a value, and fixed once all plugins exist.
 * Any thread may read it.
 */
public final class LateBound<T> implements Supplier<T> {
  private final String name;
  private volatile T value;
  private boolean isFixed;

  /** Takes the name for messages, and the neutral value. */
  public LateBound(String name, T neutral) {
    this.name = name;
    this.value = neutral;
  }

  @Override
  public T get() {
    return value;
  }

  /**
   * Replaces the value.
   *
   * @throws IllegalStateException if all plugins exist
   */
  public void provide(T provided) {
    if (isFixed) {
      throw new IllegalStateException("the " + name + " cannot change once all plugins exist; set them in a plugin's factory");
    }
    value = provided;
  }

  /** As {@link #provide}, for a value that several plugins contribute to. */
  public void update(UnaryOperator<T> change) {
    provide(change.apply(value));
  }

  /** Refuses all further changes. */
  public void fix() {
    isFixed = true;
  }
}
