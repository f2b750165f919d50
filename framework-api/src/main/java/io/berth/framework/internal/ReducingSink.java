package io.berth.framework.internal;

import io.berth.framework.cluster.EventSink;

/** A sink that reads only a part of each object, so that a client need not keep the rest in memory. */
public interface ReducingSink<T> extends EventSink<T> {
  /**
   * Returns the part of a new version that the sink reads. The result must have the same name, namespace, UID and resource version. It may
   * be called on any thread, or not at all, so the sink must accept whole objects too.
   */
  T reduce(T object);
}
