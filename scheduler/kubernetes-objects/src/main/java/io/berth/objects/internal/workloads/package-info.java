/** A pod's controller, and what the labels of Jobs, JobSets, MPI and Ray say about its role. */
@NullMarked
package io.berth.objects.internal.workloads;

import org.jspecify.annotations.NullMarked;
