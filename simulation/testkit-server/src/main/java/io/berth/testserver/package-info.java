/**
 * An API server on loopback for the tests of an application.
 *
 * <p>Artifact: {@code io.berth:berth-testkit-server}
 */
@NullMarked
package io.berth.testserver;

import org.jspecify.annotations.NullMarked;
