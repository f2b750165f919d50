/** Small tools, and the interfaces by which the engine knows what a built-in plugin can do. They use no other service. */
@NullMarked
package io.berth.services.internal.base;

import org.jspecify.annotations.NullMarked;
