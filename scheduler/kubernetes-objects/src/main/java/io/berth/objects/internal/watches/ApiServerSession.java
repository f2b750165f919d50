package io.berth.objects.internal.watches;

import java.util.Optional;

/** A session with a real API server, on which a scheduler can have replicas and successors. Thread-safe. */
public interface ApiServerSession {
  /** The namespace and the name of a Lease. */
  record LeaseName(String namespace, String name) {}

  /** Returns the Lease that this process must hold for the session's writes to be sent; empty without an election. */
  Optional<LeaseName> requiredLease();

  /** Returns whether there is such a Lease, and this process does not hold it now. */
  boolean lacksLease();
}
