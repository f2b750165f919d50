/** Support for Berth's own tests. */
@NullMarked
package io.berth.testkit.internal;

import org.jspecify.annotations.NullMarked;
