/** Parts of Berth that are useful alone: effective requests, the resize decision, the device allocator, and a solver of one's own. */
@NullMarked
package io.berth.examples.alone;

import org.jspecify.annotations.NullMarked;
