/** Settings of snapshots that the benchmarks need. Not API. */
@NullMarked
package io.berth.opsche.snapshot.internal;

import org.jspecify.annotations.NullMarked;
