/** The load test of {@code berth webhook}. */
@NullMarked
package io.berth.benchmarks.webhook;

import org.jspecify.annotations.NullMarked;
