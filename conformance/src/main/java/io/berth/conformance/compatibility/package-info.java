/** The checks of {@code conformance/compatibility}: programs, command lines and recordings of a release work with the working tree. */
@NullMarked
package io.berth.conformance.compatibility;

import org.jspecify.annotations.NullMarked;
