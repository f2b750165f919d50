/** The links by which the engine and the built-in plugins answer each other. Each has a neutral answer until it is set. */
@NullMarked
package io.berth.services.internal.ports;

import org.jspecify.annotations.NullMarked;
