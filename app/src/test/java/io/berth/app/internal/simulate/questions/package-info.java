/** Capacity questions, such as headroom, drains and needed nodes. */
@NullMarked
package io.berth.app.internal.simulate.questions;

import org.jspecify.annotations.NullMarked;
