/** The storage objects of a cluster, parsed and indexed. The volume plugins, plans and the simulator's controllers share them. */
@NullMarked
package io.berth.objects.internal.volumes;

import org.jspecify.annotations.NullMarked;
