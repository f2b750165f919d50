/** The command {@code berth plan} and its reports. */
@NullMarked
package io.berth.app.plan.internal;

import org.jspecify.annotations.NullMarked;
