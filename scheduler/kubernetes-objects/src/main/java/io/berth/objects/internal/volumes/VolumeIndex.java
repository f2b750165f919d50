package io.berth.objects.internal.volumes;

import io.berth.framework.resource.ExactQuantity;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The PersistentVolumes that a claim may get: the available ones by class, place and size, and the others by the claim that they name. Of
 * equal volumes the first by name is taken. Changed on one thread, and read on any.
 *
 * <p>Source: component-helpers/storage/volume/pv_helpers.go (FindMatchingVolume), v1.38.0-rc.0.
 */
public final class VolumeIndex {
  private record Entry(ExactQuantity size, String name, @Nullable VolumeInfo volume) {}

  private static final Comparator<Entry> SMALLEST_FIRST = Comparator.comparing(Entry::size).thenComparing(Entry::name);

  private final Map<String, TopologyIndex<Entry>> availableByClass = new ConcurrentHashMap<>();
  private final Map<String, Map<String, VolumeInfo>> byClaim = new ConcurrentHashMap<>();

  /** Replaces one version of a volume by another. */
  public void changed(@Nullable VolumeInfo before, @Nullable VolumeInfo after) {
    if (before != null) {
      set(before, false);
    }
    if (after != null) {
      set(after, true);
    }
  }

  private void set(VolumeInfo volume, boolean present) {
    String claim = volume.claimKey();
    if (claim != null && present) {
      byClaim.computeIfAbsent(claim, key -> new ConcurrentSkipListMap<>()).put(volume.name(), volume);
    } else if (claim != null) {
      byClaim.computeIfPresent(claim, (key, volumes) -> volumes.remove(volume.name()) != null && volumes.isEmpty() ? null : volumes);
    } else if (volume.phase().equals("Available")) {
      availableByClass.computeIfAbsent(volume.className(), name -> new TopologyIndex<>(SMALLEST_FIRST))
          .set(new Entry(volume.capacity(), volume.name(), volume), requiredLabels(volume), present);
    }
  }

  /** Takes the host name from each term if it can, because that narrows the search most. */
  private static List<Map.Entry<String, String>> requiredLabels(VolumeInfo volume) {
    List<Map.Entry<String, String>> labels = new ArrayList<>();
    for (NodeSelectorTerm term : volume.affinityTerms()) {
      NodeSelectorRequirement in = Metadata.list(term.getMatchExpressions()).stream()
          .filter(each -> "In".equals(each.getOperator()) && each.getKey() != null)
          .min(Comparator.comparing(each -> !each.getKey().equals("kubernetes.io/hostname")))
          .orElse(null);
      if (in == null) {
        return List.of();
      }
      Metadata.list(in.getValues()).forEach(value -> labels.add(Map.entry(in.getKey(), Metadata.text(value))));
    }
    return Collections.unmodifiableList(labels);
  }

  /** Returns the volume that names the claim and is large enough for it. */
  public @Nullable VolumeInfo reservedFor(VolumeClaimInfo claim) {
    for (VolumeInfo volume : byClaim.getOrDefault(claim.key(), Map.of()).values()) {
      if (volume.names(claim) && volume.holds(claim)) {
        return volume;
      }
    }
    return null;
  }

  /**
   * Returns the smallest available volume that satisfies the claim.
   *
   * @param nodeLabels the labels of the node that must reach the volume, or {@code null} for any volume
   * @param taken the names of volumes to leave out
   */
  public @Nullable VolumeInfo smallestAvailable(VolumeClaimInfo claim, @Nullable Map<String, String> nodeLabels, Collection<String> taken) {
    TopologyIndex<Entry> index = availableByClass.get(claim.className());
    Entry found = index == null ? null : index.first(nodeLabels, new Entry(claim.request(), "", null), entry -> entry.volume != null
        && !taken.contains(entry.name) && entry.volume.satisfies(claim)
        && (nodeLabels == null || entry.volume.reach().matchesAffinity(nodeLabels)));
    return found == null ? null : found.volume;
  }
}
