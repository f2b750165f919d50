package io.berth.objects.internal.watches;

import io.berth.framework.cluster.ClusterEvents;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A watch that an application's informer feeds, and that may therefore lack a part of its scope. Thread-safe. */
public interface BorrowedWatch extends ClusterEvents.Watch {
  /** Compares the informer once with the API server's list. Later calls return the same stage, which never fails. */
  CompletionStage<Void> compareWithServer();

  /** Returns the objects that the informer is known or suspected to lack, in words. */
  Optional<String> gap();
}
