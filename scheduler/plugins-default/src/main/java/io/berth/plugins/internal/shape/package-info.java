/** The scoring function that resources and volumes share. */
@NullMarked
package io.berth.plugins.internal.shape;

import org.jspecify.annotations.NullMarked;
