/**
 * The validating webhook for {@code pods/resize}: its handler, the watches that feed its decision, and its installation manifests.
 *
 * <p>Artifact: {@code io.berth:berth-admission-webhook}
 */
@NullMarked
package io.berth.webhook;

import org.jspecify.annotations.NullMarked;
