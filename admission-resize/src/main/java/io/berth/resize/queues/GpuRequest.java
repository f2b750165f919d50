package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.resource.ExactQuantity;
import io.berth.objects.internal.AnnotationKeys;
import io.fabric8.kubernetes.api.model.ContainerExtendedResourceRequest;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodExtendedResourceClaimStatus;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The GPUs that a pod requests outside of its containers: through KAI's sharing annotations and through claims.
 *
 * @param fraction the share of each device, or zero
 * @param memoryMiB the memory of each device, or zero; only used without a fraction
 * @param devices the number of shared devices
 * @param claims the keys of the pod's claims, named or generated
 * @param resourcesClaim the claim that the scheduler has made for the pod's extended resources, or {@code null}
 * @param error why the pod cannot be placed with its annotations, or {@code null}
 */
record GpuRequest(BigDecimal fraction, long memoryMiB, long devices, List<String> claims, @Nullable ResourcesClaim resourcesClaim,
    @Nullable String error) {
  static final Pattern COUNT = Pattern.compile("[1-9]\\d{0,17}");
  private static final Pattern FRACTION = Pattern.compile("0?\\.\\d{1,20}|[01]|1\\.0{1,20}");

  private static final Pattern MEMORY = Pattern.compile("\\d{1,15}(\\.\\d{1,9})?([KMGT]i|[kMGT])?");
  private static final BigDecimal MIB = BigDecimal.valueOf(1 << 20);
  static final GpuRequest NONE = new GpuRequest(BigDecimal.ZERO, 0, 1, List.of(), null, null);

  /** A claim, and the names of the extended resources that its devices provide. */
  record ResourcesClaim(String key, List<String> resources) {}

  static GpuRequest of(Pod pod, String namespace) {
    List<String> errors = new ArrayList<>(0);
    BigDecimal fraction = number(pod, AnnotationKeys.GPU_FRACTION, FRACTION, "a decimal number between 0 and 1", errors);
    long memory = number(pod, AnnotationKeys.GPU_MEMORY, COUNT, "a positive whole number of MiB", errors).longValueExact();
    memory = Math.max(memory, containerMemory(pod, errors));
    long devices = number(pod, AnnotationKeys.GPU_FRACTION_DEVICES, COUNT, "a positive whole number", errors).longValueExact();
    ResourcesClaim made = resourcesClaim(pod, namespace);
    var request = errors.isEmpty()
        ? new GpuRequest(fraction, fraction.signum() > 0 ? 0 : memory, Math.max(1, devices), claims(pod, namespace), made,
            lackOfBinder(pod))
        : new GpuRequest(BigDecimal.ZERO, 0, 1, claims(pod, namespace), made, String.join("; ", errors));
    return request.equals(NONE) ? NONE : request;
  }

  /** A pod that needs KAI's binder would evict other pods, take its queue's room, and then never start. */
  private static @Nullable String lackOfBinder(Pod pod) {
    Map<String, String> annotations = pod.getMetadata().getAnnotations();
    String fraction =
        QueuePod.value(annotations, AnnotationKeys.SHARED_GPU_CONFIG_MAP).isEmpty() ? null : SharedGpus.annotationOf(annotations);
    return fraction == null ? null : SharedGpus.warning(fraction);
  }

  boolean isFraction() {
    return memoryMiB > 0 || fraction.signum() > 0;
  }

  /** Returns the MiB that the annotations of containers ask for together. A limit stands in for a missing request. */
  private static long containerMemory(Pod pod, List<String> errors) {
    Map<String, String> annotations = requireNonNullElse(pod.getMetadata().getAnnotations(), Map.of());
    BigDecimal bytes = BigDecimal.ZERO;
    for (String key : annotations.keySet()) {
      if (!key.startsWith("nvidia.com/") || !AnnotationKeys.asksForGpuFraction(key)
          || (key.endsWith(".limit") && annotations.containsKey(key.replaceFirst("limit$", "request")))) {
        continue;
      }
      String text = QueuePod.value(annotations, key);
      if (MEMORY.matcher(text).matches()) {
        bytes = bytes.add(new BigDecimal(ExactQuantity.of(new Quantity(text)).exactMilliValueCeil(), 3));
      } else {
        errors.add("annotation " + Finding.quote(key) + " is " + Finding.quote(text) + "; set it to an amount of memory such as 8Gi");
      }
    }
    return bytes.divide(MIB, 0, RoundingMode.UP).min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue();
  }

  private static BigDecimal number(Pod pod, String annotation, Pattern syntax, String expected, List<String> errors) {
    String text = QueuePod.value(pod.getMetadata().getAnnotations(), annotation);
    if (text.isEmpty()) {
      return BigDecimal.ZERO;
    }
    if (syntax.matcher(text).matches()) {
      return new BigDecimal(text);
    }
    errors.add("annotation " + annotation + " is " + Finding.quote(text) + "; set it to " + expected);
    return BigDecimal.ZERO;
  }

  private static @Nullable ResourcesClaim resourcesClaim(Pod pod, String namespace) {
    PodExtendedResourceClaimStatus status = pod.getStatus() == null ? null : pod.getStatus().getExtendedResourceClaimStatus();
    return status == null ? null : new ResourcesClaim(namespace + "/" + status.getResourceClaimName(),
        Stream.ofNullable(status.getRequestMappings()).flatMap(List::stream).map(ContainerExtendedResourceRequest::getResourceName)
            .toList());
  }

  /** Returns the keys of all claims that the charge depends on. */
  List<String> allClaims() {
    return resourcesClaim == null ? claims : Stream.concat(claims.stream(), Stream.of(resourcesClaim.key)).toList();
  }

  private static List<String> claims(Pod pod, String namespace) {
    List<PodResourceClaim> declared = pod.getSpec() == null ? null : pod.getSpec().getResourceClaims();
    List<PodResourceClaimStatus> statuses = pod.getStatus() == null ? null : pod.getStatus().getResourceClaimStatuses();
    if ((declared == null || declared.isEmpty()) && (statuses == null || statuses.isEmpty())) {
      return List.of();
    }
    return Stream.concat(
        Stream.ofNullable(declared).flatMap(List::stream).map(PodResourceClaim::getResourceClaimName),
        Stream.ofNullable(statuses).flatMap(List::stream).map(PodResourceClaimStatus::getResourceClaimName))
        .filter(Objects::nonNull).distinct().map(name -> namespace + "/" + name).toList();
  }
}
