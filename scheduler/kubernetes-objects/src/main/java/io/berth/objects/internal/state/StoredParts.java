package io.berth.objects.internal.state;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The state that a scheduler stores for the next leader, as the owner of one part sees it. */
public interface StoredParts {
  /**
   * Adds a part before the scheduler starts. Parts are restored in this order. The name and the type are a {@link StateFormat}.
   *
   * @param save returns immutable entries in a stable order; the first ones are left out if the state is too large
   * @param restore is called only if there is a usable state, and after a failed read while cycles run already. Its entries may be
   *     outdated, and the scheduler may have entries of its own
   */
  <T> void add(String name, Class<T> type, Supplier<List<T>> save, Consumer<List<T>> restore);

  /** Requests a write in a later task. */
  void changed();
}
