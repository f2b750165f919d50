/**
 * What every plugin must hold to, as tests: extend the class for each extension point that the plugin implements, and say how it is made.
 *
 * <p>Artifact: {@code io.berth:berth-testkit}
 */
@NullMarked
package io.berth.testkit.contract;

import org.jspecify.annotations.NullMarked;
