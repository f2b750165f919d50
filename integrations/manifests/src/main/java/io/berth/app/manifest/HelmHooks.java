package io.berth.app.manifest;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The objects that {@code helm template} prints, but that neither {@code helm install} nor {@code helm upgrade} creates. */
final class HelmHooks {
  private static final Pattern UNUSED = Pattern.compile("test(-success|-failure)?|(pre|post)-(delete|rollback)");

  private HelmHooks() {}

  /** Returns whether the object is only for a test, a rollback or an uninstallation. One that a cluster has stored does exist. */
  static boolean isNeverInstalled(HasMetadata object) {
    Map<String, String> annotations = object.getMetadata().getAnnotations();
    String hooks = annotations == null || Manifest.isLive(object) ? null : annotations.get("helm.sh/hook");
    return hooks != null && Stream.of(hooks.split(",", -1)).allMatch(hook -> UNUSED.matcher(hook.strip()).matches());
  }
}
