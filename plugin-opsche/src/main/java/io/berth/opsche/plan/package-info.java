/** Plans, the goals that they serve, and their validation against a fresh snapshot. */
@NullMarked
package io.berth.opsche.plan;

import org.jspecify.annotations.NullMarked;
