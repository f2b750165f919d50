package io.berth.services.internal.base;

/**
 * A filter's signature that also has a part of the cluster's state, which is the same for all equal pods. Cached results need both parts. The
 * {@linkplain FailureSigner signature of a failure} has only the first, so that pods stay equal while the cluster changes.
 */
public record TwoPartSignature(Object ofPod, Object ofCluster) {}
