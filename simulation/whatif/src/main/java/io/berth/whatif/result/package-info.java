/**
 * The results of {@code WhatIf}. They are immutable. Only Berth implements the interfaces, and later versions may add methods to them.
 *
 * <p>Artifact: {@code io.berth:berth-whatif}
 */
@NullMarked
package io.berth.whatif.result;

import org.jspecify.annotations.NullMarked;
