/** The input of a simulation: manifests sorted by their role, with the objects that they imply. */
@NullMarked
package io.berth.whatif.internal.input;

import org.jspecify.annotations.NullMarked;
