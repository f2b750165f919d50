/** Capacity questions. Each is answered by changing a settled simulation. */
@NullMarked
package io.berth.whatif.internal.questions;

import org.jspecify.annotations.NullMarked;
