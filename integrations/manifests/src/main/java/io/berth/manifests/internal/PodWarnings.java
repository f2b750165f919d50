package io.berth.manifests.internal;

import io.berth.resize.queues.SharedGpus;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecurityContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An API server's warnings about one pod or pod template, and Berth's about fractions of GPUs.
 *
 * <p>Source: pkg/api/pod/warnings.go, v1.38.
 */
final class PodWarnings {
  private static final List<String> IN_BYTES = List.of("memory", "ephemeral-storage", "storage");
  private static final String SECCOMP = "non-functional in v1.27+; use the \"seccompProfile\" field instead";
  private static final String SYSCTLS = "non-functional in v1.11+; use the \"sysctls\" field instead";

  private record Port(String path, String hostIp, int hostPort) {}

  private final Warnings warnings;
  private final Map<String, String> annotations;
  private final PodSpec spec;
  private final Map<String, List<Port>> ports = new HashMap<>();
  private final Map<String, String> portNames = new HashMap<>();

  PodWarnings(Warnings warnings, @Nullable ObjectMeta meta, PodSpec spec) {
    this.warnings = warnings;
    this.annotations = meta == null ? Map.of() : meta.getAnnotations();
    this.spec = spec;
  }

  void check() {
    annotation("scheduler.alpha.kubernetes.io/critical-pod", "non-functional in v1.16+; use the \"priorityClassName\" field instead");
    annotation("security.alpha.kubernetes.io/sysctls", SYSCTLS);
    annotation("security.alpha.kubernetes.io/unsafe-sysctls", SYSCTLS);
    if (spec.getSecurityContext() == null || spec.getSecurityContext().getSeccompProfile() == null) {
      annotation("seccomp.security.alpha.kubernetes.io/pod", SECCOMP);
    }
    String fraction = SharedGpus.annotationOf(annotations);
    if (fraction != null) {
      annotation(fraction, SharedGpus.warning(fraction));
    }
    PlacementWarnings.check(warnings.in("spec"), spec);
    warnings.each("spec.volumes", spec.getVolumes(), VolumeWarnings::check);
    warnings.each("spec.initContainers", spec.getInitContainers(), this::container);
    warnings.each("spec.containers", spec.getContainers(), this::container);
    fractionalBytes(warnings, "spec.overhead", spec.getOverhead());
    distinct("spec.hostAliases", spec.getHostAliases(), "ip", HostAlias::getIp);
    distinct("spec.imagePullSecrets", spec.getImagePullSecrets(), "name", LocalObjectReference::getName);
    warnings.addIf(Objects.requireNonNullElse(spec.getTerminationGracePeriodSeconds(), 0L) < 0,
        "spec.terminationGracePeriodSeconds", "must be >= 0; negative values are invalid and will be treated as 1");
  }

  /** Warns of sizes such as {@code 512m}, which is half a byte, or {@code 0.1Gi}. */
  static void fractionalBytes(Warnings warnings, String field, Map<String, Quantity> amounts) {
    for (String resource : IN_BYTES) {
      FractionalBytes.warning(amounts.get(resource)).ifPresent(text -> warnings.add(field + "[" + resource + "]", text));
    }
  }

  private void annotation(String key, String text) {
    if (annotations.containsKey(key)) {
      warnings.add("metadata.annotations[" + key + "]", text);
    }
  }

  private <T> void distinct(String field, List<T> elements, String key, Function<T, String> getter) {
    var seen = new HashSet<String>();
    warnings.each(field, elements, (at, element) -> {
      String value = Objects.requireNonNullElse(getter.apply(element), "");
      at.addIf(!seen.add(value), key, "duplicate " + key + " \"" + value + "\"");
      at.addIf(value.isEmpty(), key, "invalid empty " + key + " \"\"");
    });
  }

  private void container(Warnings at, Container container) {
    if (!annotations.isEmpty()) {
      securityAnnotations(container);
    }
    if (container.getResources() != null) {
      fractionalBytes(at, "resources.limits", container.getResources().getLimits());
      fractionalBytes(at, "resources.requests", container.getResources().getRequests());
    }
    var names = new HashSet<String>();
    at.each("env", container.getEnv(), (element, variable) -> {
      if (!names.add(variable.getName()) && !extendsItself(variable)) {
        element.add("", "hides previous definition of \"" + variable.getName() + "\", which may be dropped when using apply");
      }
    });
    at.each("ports", container.getPorts(), this::port);
  }

  private void securityAnnotations(Container container) {
    SecurityContext security = container.getSecurityContext();
    if (security == null || security.getSeccompProfile() == null) {
      annotation("container.seccomp.security.alpha.kubernetes.io/" + container.getName(), SECCOMP);
    }
    boolean podProfile = spec.getSecurityContext() != null && spec.getSecurityContext().getAppArmorProfile() != null;
    if (!podProfile && (security == null || security.getAppArmorProfile() == null)) {
      annotation("container.apparmor.security.beta.kubernetes.io/" + container.getName(),
          "deprecated since v1.30; use the \"appArmorProfile\" field instead");
    }
  }

  private static boolean extendsItself(EnvVar variable) {
    String reference = "$(" + variable.getName() + ")";
    return variable.getValue() != null && variable.getValue().contains(reference) && !variable.getValue().equals(reference);
  }

  private void port(Warnings at, ContainerPort given) {
    var port = new Port(at.path(""), Objects.requireNonNullElse(given.getHostIP(), ""), Objects.requireNonNullElse(given.getHostPort(), 0));
    at.addIf(!port.hostIp.isEmpty() && port.hostPort == 0, "", "hostIP set without hostPort");
    String key = given.getContainerPort() + "/" + Objects.requireNonNullElse(given.getProtocol(), "TCP");
    List<Port> others = ports.computeIfAbsent(key, _ -> new ArrayList<>());
    others.stream().flatMap(other -> conflict(port, other).map(how -> how + " port definition with " + other.path).stream())
        .findFirst().ifPresent(text -> at.add("", text));
    others.add(port);
    String first = given.getName() == null || given.getName().isEmpty() ? null : portNames.putIfAbsent(given.getName(), port.path);
    if (first != null) {
      at.add("", "duplicate port name \"" + given.getName() + "\" with " + first
          + ", services and probes that select ports by name will use " + first);
    }
  }

  private static Optional<String> conflict(Port port, Port other) {
    if (port.hostPort == other.hostPort && port.hostIp.equals(other.hostIp)) {
      return Optional.of("duplicate");
    } else if (port.hostPort == 0 || other.hostPort == 0) {
      return Optional.of("overlapping");
    }
    boolean ambiguous = port.hostPort == other.hostPort && port.hostIp.isEmpty() != other.hostIp.isEmpty();
    return ambiguous ? Optional.of("dangerously ambiguous") : Optional.empty();
  }
}
