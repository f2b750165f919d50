/**
 * Fixtures, assertions, contract kits and fakes for those who test plugins, and for Berth's own tests.
 *
 * <p>Artifact: {@code io.berth:berth-testkit}
 */
@NullMarked
package io.berth.testkit;

import org.jspecify.annotations.NullMarked;
