package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNullElse;

import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The key under which replicas share the result of a search for victims. */
final class PodShape {
  /** The API server adds a volume with this prefix and a random suffix to nearly every pod. */
  private static final String TOKEN_VOLUME = "kube-api-access-";

  private PodShape() {}

  /** Returns a value that is equal for pods that fit the same nodes. Claims made from one template may be tied to different nodes. */
  static Object of(Pod pod) {
    ObjectMeta meta = pod.getMetadata();
    PodSpec spec = pod.getSpec();
    if (stream(spec.getResourceClaims()).anyMatch(claim -> claim.getResourceClaimTemplateName() != null)
        || stream(spec.getVolumes()).anyMatch(volume -> volume.getEphemeral() != null)) {
      return Arrays.asList(meta.getNamespace(), meta.getName());
    }
    Map<String, String> annotations = new HashMap<>(requireNonNullElse(meta.getAnnotations(), Map.of()));
    annotations.remove(KaiPodGroup.ANNOTATION);
    return Arrays.asList(meta.getNamespace(), meta.getLabels(), annotations, withoutToken(spec));
  }

  private static PodSpec withoutToken(PodSpec spec) {
    if (stream(spec.getVolumes()).noneMatch(volume -> isToken(volume.getName()))) {
      return spec;
    }
    PodSpec copy = spec.edit().build();
    copy.setVolumes(stream(copy.getVolumes()).filter(volume -> !isToken(volume.getName())).toList());
    Stream.concat(stream(copy.getInitContainers()), stream(copy.getContainers())).forEach(
        container -> container.setVolumeMounts(stream(container.getVolumeMounts()).filter(mount -> !isToken(mount.getName())).toList()));
    return copy;
  }

  private static boolean isToken(@Nullable String volume) {
    return volume != null && volume.startsWith(TOKEN_VOLUME);
  }

  private static <T> Stream<T> stream(@Nullable List<T> list) {
    return list == null ? Stream.empty() : list.stream();
  }
}
