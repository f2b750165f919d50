/** {@code berth resize}. */
@NullMarked
package io.berth.app.internal.resize;

import org.jspecify.annotations.NullMarked;
