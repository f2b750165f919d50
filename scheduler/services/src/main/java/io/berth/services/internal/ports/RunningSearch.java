package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import java.util.function.Supplier;

/** The search that occupies the scheduler's thread, so that the report of a slow task can name it. */
public final class RunningSearch {
  private volatile String name = "";

  public static RunningSearch of(Handle handle) {
    return handle.shared(RunningSearch.class, RunningSearch::new);
  }

  /** Runs a search under a name such as {@code the search for the victims of gang team/train}. */
  public <T> T run(String searchName, Supplier<T> search) {
    String outer = name;
    name = searchName;
    try {
      return search.get();
    } finally {
      name = outer;
    }
  }

  /** Returns the name, or the empty string if no search runs. Any thread. */
  public String name() {
    return name;
  }
}
