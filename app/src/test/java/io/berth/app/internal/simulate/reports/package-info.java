/** The reports, pages and files that a simulation writes. */
@NullMarked
package io.berth.app.internal.simulate.reports;

import org.jspecify.annotations.NullMarked;
