/**
 * Plans, the goals that they serve, and their validation against a fresh snapshot.
 *
 * <p>Artifact: {@code io.berth:berth-plugin-opsche}
 */
@NullMarked
package io.berth.opsche.plan;

import org.jspecify.annotations.NullMarked;
