/** The plugins behind {@link io.berth.framework.usage.CountedResource}. */
@NullMarked
package io.berth.services.internal.counted;

import org.jspecify.annotations.NullMarked;
