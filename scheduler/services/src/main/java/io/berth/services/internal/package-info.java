/** The entry to the services. The packages below use only earlier ones: base, state, waiting, ports, room, and then the others. */
@NullMarked
package io.berth.services.internal;

import org.jspecify.annotations.NullMarked;
