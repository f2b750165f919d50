package io.berth.simulator;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A watch of the metadata of one kind, whatever class and version its objects are stored with. A kind without objects is served as an
 * empty list.
 */
final class MetadataWatch implements ClusterEvents.Watch {
  private final ClusterCore core;
  private final ResourceKind<?> kind;
  private final EventSink<PartialObjectMetadata> sink;
  private final List<WatchStream<?>> streams = new ArrayList<>(); // guarded by the cluster's lock
  // guarded by this
  private int firstListsDue = 1;
  private boolean closed;

  private MetadataWatch(ClusterCore core, ResourceKind<?> kind, EventSink<PartialObjectMetadata> sink) {
    this.core = core;
    this.kind = kind;
    this.sink = sink;
  }

  static MetadataWatch open(ClusterCore core, ResourceKind<?> kind, EventSink<PartialObjectMetadata> sink) {
    var watch = new MetadataWatch(core, kind, sink);
    core.run(() -> {
      core.add(watch);
      watch.firstListsDue += watch.streams.size();
    });
    core.post(() -> watch.deliver(watch::listed));
    return watch;
  }

  /** Under the lock: watches the table if it holds this kind. */
  void follow(ResourceKind<?> stored, Table<?> table) {
    if (stored.group().equals(kind.group()) && stored.kind().equals(kind.kind())) {
      streams.add(stream(table));
    }
  }

  private <T extends HasMetadata> WatchStream<T> stream(Table<T> table) {
    var stream = new WatchStream<T>(core, table, new Projection<>(), core.nextStream());
    stream.open(core.currentVersion());
    return stream;
  }

  private void listed() {
    if (--firstListsDue == 0) {
      sink.synced();
    }
  }

  private synchronized void deliver(Runnable call) {
    if (!closed) {
      call.run();
    }
  }

  private void end(@Nullable Throwable cause) {
    deliver(() -> {
      closed = true;
      sink.stopped(cause);
    });
  }

  @Override
  public void close() {
    core.run(() -> {
      core.remove(this);
      streams.forEach(WatchStream::close);
    });
    core.post(() -> end(null));
  }

  private PartialObjectMetadata metadata(HasMetadata object) {
    var partial = new PartialObjectMetadata();
    partial.setApiVersion(kind.apiVersion());
    partial.setKind(kind.kind());
    partial.setMetadata(object.getMetadata());
    return partial;
  }

  private final class Projection<T extends HasMetadata> implements EventSink<T> {
    @Override
    public void added(T object) {
      deliver(() -> sink.added(metadata(object)));
    }

    @Override
    public void updated(T oldObject, T newObject) {
      deliver(() -> sink.updated(metadata(oldObject), metadata(newObject)));
    }

    @Override
    public void deleted(T last, boolean finalStateUnknown) {
      deliver(() -> sink.deleted(metadata(last), finalStateUnknown));
    }

    @Override
    public void synced() {
      deliver(MetadataWatch.this::listed);
    }

    @Override
    public void interrupted(WatchFailure failure) {
      deliver(() -> sink.interrupted(new WatchFailure(kind, failure.reason(), failure.detail())));
    }

    @Override
    public void resumed() {
      deliver(sink::resumed);
    }

    @Override
    public void stopped(@Nullable Throwable cause) {
      end(cause);
    }
  }
}
