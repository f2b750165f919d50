/** Resizes of running pods. */
@NullMarked
package io.berth.app.internal.simulate.resize;

import org.jspecify.annotations.NullMarked;
