package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets a plugin follow the kinds that other plugins watch, without needing a watch or a right of its own. */
public final class SharedWatches {
  private final List<Consumer<Informers>> requests = new ArrayList<>();

  /** The informers of an engine. */
  public interface Informers {
    /** Returns the informer of a kind, or {@code null} if no plugin watches all its objects. */
    <T extends HasMetadata> @Nullable Informer<T> ifWatched(ResourceKind<T> kind);
  }

  private SharedWatches() {}

  /** Returns those of the handle's scheduler. */
  public static SharedWatches of(Handle handle) {
    return handle.shared(SharedWatches.class, SharedWatches::new);
  }

  /** Has the callback called before the first event, if the kind is watched. Call it while plugins are created. */
  public <T extends HasMetadata> void ifWatched(ResourceKind<T> kind, Consumer<Informer<T>> callback) {
    requests.add(informers -> Optional.ofNullable(informers.ifWatched(kind)).ifPresent(callback));
  }

  /** Must be called by the engine once all plugins exist. */
  public void connect(Informers informers) {
    requests.forEach(request -> request.accept(informers));
    requests.clear();
  }
}
