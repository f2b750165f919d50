/** The room and the quota of jobs and services that lose pods. */
@NullMarked
package io.berth.app.internal.simulate.replacements;

import org.jspecify.annotations.NullMarked;
