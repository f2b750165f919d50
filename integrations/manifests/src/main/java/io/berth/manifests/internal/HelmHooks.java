package io.berth.manifests.internal;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hooks among the objects that {@code helm template} prints. An object that a cluster has stored exists, and counts as no hook. Hooks
 * for tests, rollbacks and deletions are left out, since {@code helm install} does not create them.
 */
public final class HelmHooks {
  private static final String HOOK = "helm.sh/hook";
  private static final Pattern UNUSED = Pattern.compile("test(-success|-failure)?|(pre|post)-(delete|rollback)");
  private static final Pattern WEIGHT = Pattern.compile("[+-]?\\d{1,9}");
  private static final Set<String> ENDLESS_KINDS = Set.of("Deployment", "DaemonSet", "StatefulSet", "ReplicaSet", "ReplicationController");

  private HelmHooks() {}

  /** Returns why the object does not exist after an installation or upgrade, if it is such a hook. */
  public static Optional<String> whyLeftOut(HasMetadata object) {
    List<String> events = values(object, HOOK);
    if (events.isEmpty()) {
      return Optional.empty();
    }
    if (events.stream().allMatch(UNUSED.asMatchPredicate())) {
      return Optional.of("helm install does not create the hooks for tests, rollbacks and deletions");
    }
    boolean deleted = ENDLESS_KINDS.contains(object.getKind()) && values(object, "helm.sh/hook-delete-policy").contains("hook-succeeded");
    return deleted ? Optional.of("Helm deletes it when its hooks have succeeded") : Optional.empty();
  }

  /** Returns whether the object was created as a hook. Unlike the other methods, this one also accepts a stored object. */
  public static boolean isHook(HasMetadata object) {
    return object.getMetadata().getAnnotations().containsKey(HOOK);
  }

  /** Returns whether the object is a Job or a pod whose end Helm waits for. A pod that has a node is taken to run now. */
  public static boolean isAwaited(HasMetadata object) {
    boolean toRun = object instanceof Job || (object instanceof Pod pod && isEmpty(pod.getSpec().getNodeName()));
    return toRun && (runsInInstallations(object) || runsInUpgrades(object));
  }

  /** Returns whether Helm creates the hook before the chart's other objects, in an upgrade or else in a first installation. */
  public static boolean runsBefore(HasMetadata object, boolean upgrade) {
    return values(object, HOOK).contains(upgrade ? "pre-upgrade" : "pre-install");
  }

  /** Returns whether Helm creates the hook after the chart's other objects, in an upgrade or else in a first installation. */
  public static boolean runsAfter(HasMetadata object, boolean upgrade) {
    return values(object, HOOK).contains(upgrade ? "post-upgrade" : "post-install");
  }

  /** Returns whether Helm creates the hook in a first installation. */
  public static boolean runsInInstallations(HasMetadata object) {
    return hasEvent(object, "pre-install", "post-install");
  }

  /** Returns whether Helm creates the hook anew in each upgrade. */
  public static boolean runsInUpgrades(HasMetadata object) {
    return hasEvent(object, "pre-upgrade", "post-upgrade");
  }

  /** Returns the number by which hooks are ordered, lowest first. As in Helm, an invalid weight is 0. */
  public static int weight(HasMetadata object) {
    return values(object, "helm.sh/hook-weight").stream().filter(WEIGHT.asMatchPredicate()).mapToInt(Integer::parseInt).findFirst()
        .orElse(0);
  }

  private static boolean hasEvent(HasMetadata object, String one, String other) {
    List<String> events = values(object, HOOK);
    return events.contains(one) || events.contains(other);
  }

  private static List<String> values(HasMetadata object, String annotation) {
    ObjectMeta meta = object.getMetadata();
    String text = meta == null || meta.getAnnotations() == null || !isEmpty(meta.getUid()) ? null : meta.getAnnotations().get(annotation);
    return text == null ? List.of() : Stream.of(text.split(",", -1)).map(String::strip).toList();
  }

  private static boolean isEmpty(@Nullable String text) {
    return text == null || text.isEmpty();
  }
}
