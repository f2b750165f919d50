/** The arguments of the OPSche plugin. */
@NullMarked
package io.berth.opsche.config;

import org.jspecify.annotations.NullMarked;
