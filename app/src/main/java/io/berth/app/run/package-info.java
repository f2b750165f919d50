/**
 * {@code berth run}: the scheduler on a real cluster.
 *
 * <p>Artifact: {@code io.berth:berth-app}
 */
@NullMarked
package io.berth.app.run;

import org.jspecify.annotations.NullMarked;
