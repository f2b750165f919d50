package io.berth.resize.queues;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.gpus.GpuNames;
import io.fabric8.kubernetes.api.model.Pod;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The room for fractions of GPUs on a node. A pod that KAI has assigned to a GPU counts on that GPU. No device is assigned to the others,
 * so they are packed anew for each check, the largest first.
 */
public final class SharedGpus {
  private static final String GROUP_LABEL = "runai-gpu-group";

  private final QueueAccounting accounting;

  private record Fraction(BigDecimal share, long devices) {}

  /** Creates a check that takes the sizes of GPUs from an accounting. */
  public SharedGpus(QueueAccounting accounting) {
    this.accounting = accounting;
  }

  /** Returns the key of the annotation by which a pod asks for a fraction of a GPU, or {@code null}. */
  public static @Nullable String annotationOf(@Nullable Map<String, String> annotations) {
    return annotations == null ? null
        : annotations.keySet().stream().filter(AnnotationKeys::asksForGpuFraction).sorted().findFirst().orElse(null);
  }

  /** Returns the text of the warning about a pod with this {@linkplain #annotationOf annotation}. */
  public static String warning(String annotation) {
    return "the annotation " + annotation + " asks for a fraction of a GPU, but Berth does not hand such a pod its device; "
        + "share GPUs through Dynamic Resource Allocation (DRA) instead";
  }

  /** Returns whether this is one of the pods by which KAI keeps a shared GPU from other pods. The fractions are charged in its place. */
  public static boolean isReservation(Pod pod) {
    return GpuNames.isKaiReservation(pod.getMetadata().getLabels());
  }

  /** Returns the shared GPUs that KAI has assigned to a pod with these labels. A pod with several has a label for each. */
  public static List<String> groupsOf(Map<String, String> labels) {
    List<String> groups = List.of();
    for (Map.Entry<String, String> label : labels.entrySet()) {
      if (label.getKey().equals(GROUP_LABEL) || label.getKey().startsWith(GROUP_LABEL + "/")) {
        groups = Stream.concat(groups.stream(), Stream.of(label.getValue())).distinct().sorted().toList();
      }
    }
    return groups;
  }

  /** Returns whether {@link #fits} can be false for the pod: it asks for a fraction, or for whole GPUs while fractions are placed. */
  public boolean concerns(PodInfo pod) {
    return annotationOf(pod.pod().getMetadata().getAnnotations()) != null
        || (accounting.hasPlacedFractions() && wholeGpus(pod.resources().onNode()) > 0);
  }

  /** Returns whether the node's GPUs have room for the pod beside the fractions and whole GPUs of the node's pods. */
  public boolean fits(PodInfo pod, NodeInfo node) {
    long free = wholeGpus(node.allocatable());
    Map<String, BigDecimal> assigned = new TreeMap<>();
    List<Fraction> unassigned = new ArrayList<>();
    for (PodInfo each : Stream.concat(node.pods().stream().filter(other -> !other.uid().equals(pod.uid())), Stream.of(pod)).toList()) {
      GpuRequest request = GpuRequest.of(each.pod(), each.namespace());
      BigDecimal share = accounting.gpus().share(request, node.name());
      String group = each.uid().equals(pod.uid()) ? "" : QueuePod.value(each.pod().getMetadata().getLabels(), GROUP_LABEL);
      boolean reservation = isReservation(each.pod()) && !group.isEmpty();
      if (reservation || (share.signum() > 0 && !group.isEmpty() && request.devices() == 1)) {
        assigned.merge(group, share, BigDecimal::add);
      } else if (share.signum() > 0) {
        unassigned.add(new Fraction(share, request.devices()));
      }
      free -= reservation ? 0 : wholeGpus(each.resources().onNode());
    }
    // Whole GPUs alone are the matter of NodeResourcesFit.
    return (assigned.isEmpty() && unassigned.isEmpty()) || pack(new ArrayList<>(assigned.values()), unassigned, free);
  }

  private static boolean pack(List<BigDecimal> used, List<Fraction> fractions, long gpus) {
    fractions.sort(Comparator.comparing(Fraction::share).reversed());
    for (Fraction fraction : fractions) {
      long missing = fraction.devices;
      for (int gpu = 0; missing > 0 && gpu < gpus && gpu <= used.size(); gpu++) {
        if (gpu == used.size()) {
          used.add(BigDecimal.ZERO);
        }
        if (used.get(gpu).add(fraction.share).compareTo(BigDecimal.ONE) <= 0) {
          used.set(gpu, used.get(gpu).add(fraction.share));
          missing--;
        } else if (used.get(gpu).signum() == 0) {
          return false;
        }
      }
      if (missing > 0) {
        return false;
      }
    }
    return used.size() <= gpus;
  }

  /** Returns the number of GPUs among these resources that KAI can share. */
  public static long wholeGpus(Resources resources) {
    return resources.names().stream().filter(name -> name.isExtended() && name.name().endsWith("/gpu")).mapToLong(resources::get).sum();
  }
}
