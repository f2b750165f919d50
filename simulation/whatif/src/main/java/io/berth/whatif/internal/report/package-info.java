/** The facts that a simulation reports, and their forms as text and as a tree. Nothing here runs a scheduler. */
@NullMarked
package io.berth.whatif.internal.report;

import org.jspecify.annotations.NullMarked;
