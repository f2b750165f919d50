package io.berth.objects.internal.watches;

import io.berth.framework.cluster.ClusterEvents;
import java.util.concurrent.CompletionStage;

/** A watch whose connections outlast its {@code close()} for a moment. An HTTP client that is closed in that moment logs errors. */
public interface RemoteWatch extends ClusterEvents.Watch {
  /** Returns a stage that completes when the watch has stopped and its last requests have ended. A silent server can delay it for long. */
  CompletionStage<Void> disconnected();
}
