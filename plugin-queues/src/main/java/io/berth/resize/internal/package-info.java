/** The custom resources that the sources of pod groups read. */
@NullMarked
package io.berth.resize.internal;

import org.jspecify.annotations.NullMarked;
