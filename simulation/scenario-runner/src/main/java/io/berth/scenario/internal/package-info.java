/** The service that reads manifests for scenarios, and fixtures that the tests of Berth's modules share. */
@NullMarked
package io.berth.scenario.internal;

import org.jspecify.annotations.NullMarked;
