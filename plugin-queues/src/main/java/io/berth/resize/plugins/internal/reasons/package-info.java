/** The sentences that tell users why a job waits. Nothing in this package decides where or when a pod runs. */
@NullMarked
package io.berth.resize.plugins.internal.reasons;

import org.jspecify.annotations.NullMarked;
