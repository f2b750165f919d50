/** Scenarios in which another part of the cluster fails while a job evicts. */
package io.berth.conformance.harm;
