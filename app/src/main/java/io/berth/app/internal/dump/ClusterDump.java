package io.berth.app.internal.dump;

import io.berth.cluster.ClusterAccess;
import io.berth.cluster.Fabric8Cluster;
import io.berth.cluster.UnusableException;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.manifests.ManifestReader;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.objects.internal.Plurals;
import io.berth.whatif.internal.input.LiveCluster;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayInputStream;
import java.io.SequenceInputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a real cluster, read by the lists and watches that {@code berth record} uses. Each kind is watched until all are listed,
 * so that they show nearly the same moment. Nothing is written to the cluster.
 */
public final class ClusterDump {

  private static final Set<String> REQUIRED = Set.of("Node", "Pod");

  private final List<ResourceKind<?>> customWorkloads;
  private final String server;
  private final KubernetesSerialization json;
  private final Map<String, byte[]> objects = new LinkedHashMap<>();
  private final Set<String> ownerGroups = new TreeSet<>();
  private final ServedKinds served;
  private final Set<String> errors = new TreeSet<>();
  private final Set<String> forbidden = new TreeSet<>();

  private ClusterDump(KubernetesClient client, List<ResourceKind<?>> customWorkloads) {
    this.customWorkloads = customWorkloads;
    server = client.getMasterUrl().toString();
    json = client.getKubernetesSerialization();
    served = new ServedKinds(client);
  }

  /**
   * Reads the kinds that every simulation reads, and those of plugins and rules. A kind that the server lacks has no objects.
   *
   * @param kubeconfig the file to use, or {@code null} to search as kubectl does
   * @return {@code null} after reporting an error
   */
  public static @Nullable ClusterDump read(
      @Nullable Path kubeconfig, List<WatchScope<?>> ofPlugins, WorkloadRules rules, Problems problems) {
    try (KubernetesClient client = ClusterAccess.connect(kubeconfig, System.getenv())) {
      var dump = new ClusterDump(client, rules.kindsAnd(List.of()));
      dump.list(new Fabric8Cluster(client, Clock.systemUTC(), Runnable::run, "berth-dump"), dump.versionsByKind(ofPlugins), problems);
      dump.recordForbidden();
      return problems.hasErrors() ? null : dump;
    } catch (UnusableException e) {
      problems.error(new Problem(null, "", "", String.valueOf(e.getMessage()), ""));
      return null;
    }
  }

  /** Returns for each kind the scopes to try, the newest API version first. */
  private List<List<WatchScope<?>>> versionsByKind(List<WatchScope<?>> ofPlugins) {
    List<ResourceKind<?>> builtIn = ManifestReader.builtInKinds();
    Map<Object, List<WatchScope<?>>> versions = new LinkedHashMap<>();
    builtIn.forEach(kind -> versions.computeIfAbsent(kind.type(), _ -> new ArrayList<>()).add(kind.all()));
    customWorkloads.forEach(kind -> versions.computeIfAbsent(kind.group() + kind.kind(), _ -> new ArrayList<>()).add(kind.all()));
    ofPlugins.stream().filter(scope -> !builtIn.contains(scope.kind())).forEach(scope -> versions.put(scope, List.of(scope)));
    return List.copyOf(versions.values());
  }

  private void list(Fabric8Cluster cluster, List<List<WatchScope<?>>> kinds, Problems problems) {
    List<KindListing> listings = new ArrayList<>();
    try {
      kinds.forEach(versions -> listings.add(new KindListing(cluster, versions.get(0), json)));
      for (int i = 0; i < kinds.size(); i++) {
        for (int older = 1; isNotServed(listings.get(i)) && older < kinds.get(i).size(); older++) {
          listings.set(i, new KindListing(cluster, kinds.get(i).get(older), json)).close();
        }
      }
    } finally {
      listings.forEach(KindListing::close);
    }
    listings.forEach(listing -> ownerGroups.addAll(listing.ownerGroups()));
    for (KindListing listing : listings) {
      objects.putAll(listing.objects());
      listing.await().ifPresent(failure -> failed(failure, problems));
    }
    errors.forEach(error -> problems.error(Problem.ofFile(server, error, "")));
  }

  private static boolean isNotServed(KindListing listing) {
    return listing.await().filter(failure -> failure.reason() == WatchFailure.Reason.NOT_SERVED).isPresent();
  }

  private void failed(WatchFailure failure, Problems problems) {
    // A server also forbids the kinds that it lacks, so a refusal counts only where the kind may exist.
    String group = failure.kind().group();
    boolean denied = failure.reason() == WatchFailure.Reason.FORBIDDEN;
    if (customWorkloads.contains(failure.kind())) { // their pods are listed anyway
      if ((denied && served.has(failure.kind()).orElse(ownerGroups.contains(group))) || !failure.isKindUnavailable()) {
        problems.guess(failure.message(), Problem.ofFile(server, failure.message(), "that kind is left out; its pods are not"));
      }
    } else if (!failure.isKindUnavailable() || (group.isEmpty() && REQUIRED.contains(failure.kind().kind()))) {
      errors.add(failure.message());
    } else if (denied && served.has(failure.kind()).orElse(true)) {
      // Four API groups have a kind "podgroups".
      forbidden.add(failure.kind().plural() + (failure.kind().kind().equals("PodGroup") ? "." + group : ""));
    }
  }

  private void recordForbidden() {
    if (forbidden.isEmpty()) {
      return;
    }
    String nodes = KindListing.keyPrefix(ResourceKind.NODES);
    objects.entrySet().stream().filter(entry -> entry.getKey().startsWith(nodes)).findFirst().ifPresent(first -> {
      var node = json.unmarshal(new ByteArrayInputStream(first.getValue()), GenericKubernetesResource.class);
      node.getMetadata().getAnnotations().put(LiveCluster.UNLISTED, String.join(",", forbidden));
      first.setValue(KindListing.text(node, json));
    });
  }

  /** Returns the plural names of the kinds that the user may not list. */
  public List<String> forbidden() {
    return List.copyOf(forbidden);
  }

  /** Returns the number of objects and the address of their server, for a message. */
  public String summary() {
    return Plurals.count(objects.size(), "object") + " of " + server;
  }

  /**
   * Returns the objects as trees, each parsed when it is accessed.
   *
   * @param filter returns the tree to write for an object
   */
  public List<Map<?, ?>> items(UnaryOperator<Map<?, ?>> filter) {
    List<byte[]> texts = List.copyOf(objects.values());
    return new AbstractList<>() {
      @Override
      public Map<?, ?> get(int index) {
        return filter.apply(json.unmarshal(new ByteArrayInputStream(texts.get(index)), Map.class));
      }

      @Override
      public int size() {
        return texts.size();
      }
    };
  }

  /** Returns the objects as input for the reader of manifests, so that a cluster and its dump give the same answers. */
  public Source source() {
    List<ByteArrayInputStream> parts = objects.values().stream().map(ByteArrayInputStream::new).toList();
    long size = objects.values().stream().mapToLong(text -> text.length).sum();
    return new Source(server, size, true, () -> new SequenceInputStream(Collections.enumeration(parts)));
  }

  /** Returns the cluster of a kubeconfig as a source of a simulation; null if there is no kubeconfig. */
  public static @Nullable LiveCluster of(@Nullable Path kubeconfig) {
    return kubeconfig == null ? null : (ofPlugins, rules, problems) -> {
      ClusterDump dump = read(kubeconfig, ofPlugins, rules, problems);
      return dump == null ? null : dump.source();
    };
  }
}
