package io.berth.framework.cluster;

import java.util.function.Consumer;

/** Hears of changes to the objects of one kind, on the scheduler's own thread. */
public interface ResourceEventHandler<T> {
  /** An object is new. */
  void onAdd(T object);

  /** An object has changed. */
  void onUpdate(T oldObject, T newObject);

  /**
   * An object is gone.
   *
   * @param finalStateUnknown whether changes may have been missed before the deletion
   */
  void onDelete(T object, boolean finalStateUnknown);

  /** Returns a handler that passes each added, updated or deleted object to the action, in its latest version. */
  static <T> ResourceEventHandler<T> onChange(Consumer<T> action) {
    return new ResourceEventHandler<>() {
      @Override
      public void onAdd(T object) {
        action.accept(object);
      }

      @Override
      public void onUpdate(T oldObject, T newObject) {
        action.accept(newObject);
      }

      @Override
      public void onDelete(T object, boolean finalStateUnknown) {
        action.accept(object);
      }
    };
  }
}
