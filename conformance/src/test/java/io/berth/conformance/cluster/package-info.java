/** Tests of the servers that the checks play. */
@NullMarked
package io.berth.conformance.cluster;

import org.jspecify.annotations.NullMarked;
