package io.berth.objects.internal.defaults;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects that admission reads: classes and nodes by name, and LimitRanges by namespace.
 *
 * @param toleratesExtendedResources whether {@link ExtendedResourceToleration} applies to a pod
 */
public record AdmissionLookups(
    Supplier<List<PriorityClass>> priorityClasses,
    Function<String, @Nullable PriorityClass> priorityClass,
    Function<String, @Nullable RuntimeClass> runtimeClass,
    Function<String, @Nullable Node> node,
    Function<String, List<LimitRange>> limitRanges,
    Predicate<PodSpec> toleratesExtendedResources) {}
