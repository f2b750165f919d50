/** The waits of large and small jobs in a week of a GPU cluster. */
@NullMarked
package io.berth.benchmarks.largejobs;

import org.jspecify.annotations.NullMarked;
