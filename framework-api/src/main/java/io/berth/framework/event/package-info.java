/**
 * What happens in a cluster, and how a plugin says whether it helps a pod that it rejected.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.event;

import org.jspecify.annotations.NullMarked;
