/** A scheduler with three plugins of its own, as built in docs/guides. Its manifests are in examples/custom-scheduler. */
@NullMarked
package io.berth.examples.custom;

import org.jspecify.annotations.NullMarked;
