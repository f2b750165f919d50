/**
 * The way of a feature's events into the timeline and onto the page. A feature hands notes to the recorder; each becomes a line of the
 * timeline and an event of the page. Each topic becomes a tab of the page, with the current cards and the notes of that topic.
 */
@NullMarked
package io.berth.app.timeline.internal;

import org.jspecify.annotations.NullMarked;
