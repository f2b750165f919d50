/** What the implementations of a cluster and of its watches share. */
@NullMarked
package io.berth.objects.internal.watches;

import org.jspecify.annotations.NullMarked;
