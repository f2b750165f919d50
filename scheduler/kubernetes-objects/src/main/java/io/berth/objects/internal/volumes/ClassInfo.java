package io.berth.objects.internal.volumes;

import io.berth.framework.selector.NodeSelectorMatcher;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One version of a StorageClass.
 *
 * @param provisioner the name of the provisioner
 * @param delayed whether binding waits for the first consumer
 * @param allowedTopologies the nodes for which volumes may be provisioned; {@code null} for all
 */
public record ClassInfo(String provisioner, boolean delayed, @Nullable NodeSelectorMatcher allowedTopologies) {
  /** Reads a class. */
  public static ClassInfo of(StorageClass object) {
    List<NodeSelectorTerm> terms = Metadata.list(object.getAllowedTopologies()).stream()
        .map(term -> Metadata.list(term.getMatchLabelExpressions()).stream()
            .map(label -> new NodeSelectorRequirement(label.getKey(), "In", label.getValues())).toList())
        .map(requirements -> new NodeSelectorTerm(requirements, List.of()))
        .toList();
    return new ClassInfo(Metadata.text(object.getProvisioner()), "WaitForFirstConsumer".equals(object.getVolumeBindingMode()),
        terms.isEmpty() ? null : NodeSelectorMatcher.of(new NodeSelector(terms)));
  }

  /** Returns whether the class has a provisioner. */
  public boolean provisions() {
    return !provisioner.isEmpty() && !provisioner.equals("kubernetes.io/no-provisioner");
  }

  /** Returns whether volumes may be provisioned for a node with these labels. */
  public boolean allows(Map<String, String> nodeLabels) {
    return allowedTopologies == null || allowedTopologies.matches("", nodeLabels);
  }
}
