/** The one description of nodes that start, leave or fail. The scheduler and the capacity questions share it. */
@NullMarked
package io.berth.objects.internal.nodes;

import org.jspecify.annotations.NullMarked;
