/** The settings of a configuration file and of the command line that concern a process. */
@NullMarked
package io.berth.config.internal;

import org.jspecify.annotations.NullMarked;
