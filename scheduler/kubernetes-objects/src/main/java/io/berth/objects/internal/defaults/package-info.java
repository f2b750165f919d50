/** The defaults that an API server gives to new objects, and the claims that its controllers create for a pod. Pure functions. */
@NullMarked
package io.berth.objects.internal.defaults;

import org.jspecify.annotations.NullMarked;
