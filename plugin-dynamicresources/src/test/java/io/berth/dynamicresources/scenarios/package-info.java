/** Devices and claim nomination in a complete scheduler. */
@NullMarked
package io.berth.dynamicresources.scenarios;

import org.jspecify.annotations.NullMarked;
