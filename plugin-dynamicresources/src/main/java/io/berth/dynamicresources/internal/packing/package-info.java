/**
 * The search of {@link io.berth.dynamicresources.GpuPacking}. It is not API.
 *
 * <p>{@code Census} counts the {@code Shape}s of the cluster's pods, and condenses them into a {@code Mix}. {@code Inventory} reads each
 * node's {@code Gpu}s, and gives interchangeable ones the same {@code GpuKind}. An {@code Estimate} says how many of a node's free GPUs
 * the mix can use, and a {@code PodFit} how many of those a pod would cost. {@code Ranking} turns the costs into scores.
 *
 * <p>All of this only estimates: it ignores constraints between devices, and the allocator alone decides what fits.
 */
@NullMarked
package io.berth.dynamicresources.internal.packing;

import org.jspecify.annotations.NullMarked;
