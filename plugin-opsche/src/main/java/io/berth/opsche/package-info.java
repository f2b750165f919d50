/** The OPSche plugin, which places pending pods by moving running ones. */
@NullMarked
package io.berth.opsche;

import org.jspecify.annotations.NullMarked;
