package io.berth.resize.queues;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The GPUs that a pod requests outside of its containers: through KAI's sharing annotations and through claims.
 *
 * @param fraction the share of each device, or zero
 * @param memoryMiB the memory of each device, or zero; only used without a fraction
 * @param devices the number of shared devices
 * @param claims the keys of the claims that were generated for the pod
 * @param error why the annotations are invalid and count as zero, or {@code null}
 */
record GpuRequest(BigDecimal fraction, long memoryMiB, long devices, List<String> claims, @Nullable String error) {
  static final Pattern COUNT = Pattern.compile("[1-9]\\d{0,17}");
  private static final Pattern FRACTION = Pattern.compile("0?\\.\\d{1,20}|[01]|1\\.0{1,20}");
  private static final GpuRequest NONE = new GpuRequest(BigDecimal.ZERO, 0, 1, List.of(), null);

  static GpuRequest of(Pod pod, String namespace) {
    List<String> errors = new ArrayList<>(0);
    BigDecimal fraction = number(pod, "gpu-fraction", FRACTION, "a decimal number between 0 and 1", errors);
    long memory = number(pod, "gpu-memory", COUNT, "a positive whole number of MiB", errors).longValueExact();
    long devices = number(pod, "gpu-fraction-num-devices", COUNT, "a positive whole number", errors).longValueExact();
    var request = errors.isEmpty()
        ? new GpuRequest(fraction, fraction.signum() > 0 ? 0 : memory, Math.max(1, devices), claims(pod, namespace), null)
        : new GpuRequest(BigDecimal.ZERO, 0, 1, claims(pod, namespace), String.join("; ", errors));
    return request.equals(NONE) ? NONE : request;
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

  private static List<String> claims(Pod pod, String namespace) {
    List<PodResourceClaimStatus> statuses = pod.getStatus() == null ? null : pod.getStatus().getResourceClaimStatuses();
    if (statuses == null || statuses.isEmpty()) {
      return List.of();
    }
    return statuses.stream().map(PodResourceClaimStatus::getResourceClaimName).filter(Objects::nonNull)
        .distinct().map(name -> namespace + "/" + name).toList();
  }
}
