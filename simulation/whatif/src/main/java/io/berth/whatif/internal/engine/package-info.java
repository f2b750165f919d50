/** A cluster with its controllers and its scheduler in virtual time, and the features that watch them. */
@NullMarked
package io.berth.whatif.internal.engine;

import org.jspecify.annotations.NullMarked;
