/** The search for the victims of a queue's job. Start with {@link io.berth.resize.plugins.internal.search.VictimSearch}. */
@NullMarked
package io.berth.resize.plugins.internal.search;

import org.jspecify.annotations.NullMarked;
