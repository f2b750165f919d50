/** The members of pod groups. The engine and the testkit run the same code. Not API. */
@NullMarked
package io.berth.services.internal.gangs;

import org.jspecify.annotations.NullMarked;
