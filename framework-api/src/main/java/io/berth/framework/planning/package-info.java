/** Services for plugins that plan several placements at once. */
@NullMarked
package io.berth.framework.planning;

import org.jspecify.annotations.NullMarked;
