/** Recordings and their replays. */
@NullMarked
package io.berth.app.internal.simulate.recordings;

import org.jspecify.annotations.NullMarked;
