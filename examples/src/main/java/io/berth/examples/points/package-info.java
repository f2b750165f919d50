/** The samples in the Javadoc of the extension points, one small plugin for each. */
@NullMarked
package io.berth.examples.points;

import org.jspecify.annotations.NullMarked;
