package io.berth.framework.cluster;

/** A cluster: what happens there, and how to change it. Implemented by the simulator and by real clients. Thread-safe. */
public interface Cluster extends ClusterEvents, ClusterWrites, EventRecorder {
  /**
   * Returns a new session; each scheduler opens one, and stops its writes when it closes. The default suits a cluster that sends each write
   * at once. A cluster that queues writes, or that wraps one that does, overrides this method so that the queued ones are dropped too.
   */
  default ClusterSession openSession() {
    return new ForwardingSession(this);
  }
}
