/** Scenarios in which a job could evict more pods than it needs. */
package io.berth.conformance.harm;
