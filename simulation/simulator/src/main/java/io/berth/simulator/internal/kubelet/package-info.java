/** The inputs of the simulated kubelet that are not among its options. Not for users: it may change at any time. */
@NullMarked
package io.berth.simulator.internal.kubelet;

import org.jspecify.annotations.NullMarked;
