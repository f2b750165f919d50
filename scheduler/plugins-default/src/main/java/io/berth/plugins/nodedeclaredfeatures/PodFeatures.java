package io.berth.plugins.nodedeclaredfeatures;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EphemeralContainer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Which declared features a pod needs of its node. Upstream knows more features, which concern updates of a pod or nothing that
 * scheduling could tell. Fields that the fabric8 model lacks are read from its additional properties.
 *
 * <p>Source: component-helpers/nodedeclaredfeatures/features, v0.38.0-rc.0.
 */
final class PodFeatures {
  private static final Set<String> ML_DSA_KEYS = Set.of("MLDSA44", "MLDSA65", "MLDSA87");

  private PodFeatures() {}

  /** The features' names, sorted. */
  static List<String> neededBy(Pod pod) {
    PodSpec spec = pod.getSpec();
    if (spec == null) {
      return List.of();
    }
    Set<String> needed = new TreeSet<>();
    addOfPod(spec, needed);
    orNone(spec.getContainers()).forEach(container -> addOfContainer(container, needed));
    orNone(spec.getInitContainers()).forEach(container -> addOfContainer(container, needed));
    for (EphemeralContainer container : orNone(spec.getEphemeralContainers())) {
      addOfMounts(container.getVolumeMounts(), needed);
      addOfSecurityContext(container.getSecurityContext(), needed);
    }
    return needed.isEmpty() ? List.of() : List.copyOf(needed);
  }

  private static void addOfPod(PodSpec spec, Set<String> needed) {
    if (Boolean.TRUE.equals(spec.getHostNetwork()) && Boolean.FALSE.equals(spec.getHostUsers())) {
      needed.add("UserNamespacesHostNetworkSupport");
    }
    if ("Isolated".equals(entry(spec.getAdditionalProperties(), "podNetwork"))) {
      needed.add("NetworkIsolatedPods");
    }
    if (spec.getResources() != null && entry(spec.getResources().getLimits(), "pids") != null) {
      needed.add("PerPodPIDLimit");
    }
    if (spec.getSecurityContext() != null) {
      addOfSeccompProfile(spec.getSecurityContext().getSeccompProfile(), needed);
    }
    for (Volume volume : orNone(spec.getVolumes())) {
      if (volume.getProjected() != null && orNone(volume.getProjected().getSources()).stream().anyMatch(PodFeatures::hasMlDsaKey)) {
        needed.add("PodCertificateMLDSA");
      }
    }
  }

  private static boolean hasMlDsaKey(VolumeProjection source) {
    return source.getPodCertificate() != null && ML_DSA_KEYS.contains(String.valueOf(source.getPodCertificate().getKeyType()));
  }

  private static void addOfContainer(Container container, Set<String> needed) {
    for (var rule : orNone(container.getRestartPolicyRules())) {
      if ("RestartAllContainers".equals(rule.getAction())) {
        needed.add("RestartAllContainersOnContainerExits");
      }
    }
    if (entry(container.getAdditionalProperties(), "hostCgroupNamespace") != null) {
      needed.add("CgroupNamespacesSupport");
    }
    addOfMounts(container.getVolumeMounts(), needed);
    addOfSecurityContext(container.getSecurityContext(), needed);
  }

  private static void addOfMounts(@Nullable List<VolumeMount> mounts, Set<String> needed) {
    for (VolumeMount mount : orNone(mounts)) {
      if (!orNone(mount.getBindMountOptions()).isEmpty()) {
        needed.add("VolumeBindMountOptions");
      }
    }
  }

  private static void addOfSecurityContext(@Nullable SecurityContext context, Set<String> needed) {
    if (context != null) {
      addOfSeccompProfile(context.getSeccompProfile(), needed);
      if (entry(entry(context.getAdditionalProperties(), "cgroupOptions"), "mountMode") != null) {
        needed.add("CgroupOptions");
      }
    }
  }

  private static void addOfSeccompProfile(@Nullable SeccompProfile profile, Set<String> needed) {
    if (profile != null && "OCI".equals(profile.getType())) {
      needed.add("SecurityProfileOCI");
    }
  }

  private static @Nullable Object entry(@Nullable Object object, String key) {
    return object instanceof Map<?, ?> map ? map.get(key) : null;
  }

  private static <T> List<T> orNone(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }
}
