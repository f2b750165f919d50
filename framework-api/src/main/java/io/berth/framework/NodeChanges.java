package io.berth.framework;

import io.berth.framework.internal.PluginExceptions;
import java.util.ArrayList;
import java.util.List;

/**
 * Notifies the caches of Filter results that a node's result may have changed, for a reason that its {@link
 * io.berth.framework.model.NodeInfo} does not show. The scheduler reports nominated pods. A plugin reports changes of its own state; see
 * {@link FilterPlugin#filterSignature}.
 *
 * <p>For the scheduler's own thread. One for all profiles of a scheduler.
 */
public final class NodeChanges {
  private final List<Listener> listeners = new ArrayList<>();

  /** Remembers what was said of nodes, and forgets it. */
  public interface Listener {
    /** What was said of this node is out of date. */
    void changed(String node);

    /** What was said of any node is out of date. */
    void allChanged();
  }

  /** From now on the listener hears of all changes. */
  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  /** Filter may say something else about this node. */
  public void changed(String node) {
    for (int i = 0; i < listeners.size(); i++) {
      Listener listener = listeners.get(i);
      PluginExceptions.run("", "a listener of NodeChanges", () -> listener.changed(node));
    }
  }

  /** Filter may say something else about every node. */
  public void allChanged() {
    for (int i = 0; i < listeners.size(); i++) {
      PluginExceptions.run("", "a listener of NodeChanges", listeners.get(i)::allChanged);
    }
  }
}
