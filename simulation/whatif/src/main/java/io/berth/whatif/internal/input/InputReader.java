package io.berth.whatif.internal.input;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.manifests.Inventory;
import io.berth.manifests.Manifest;
import io.berth.manifests.ManifestReader;
import io.berth.manifests.ManifestSink;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.manifests.internal.HelmHooks;
import io.berth.objects.internal.ObjectBounds;
import io.berth.objects.internal.defaults.ExtendedResourceToleration;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.internal.DelayedRelease;
import io.berth.whatif.internal.rules.CustomWorkloads;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.berth.whatif.internal.script.Script;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what the user named, and shows how far it has come. */
public final class InputReader {

  private InputReader() {}

  /** The cluster and the manifests to read: the input, workload rules, and the manifests to apply with their default namespace. */
  public record Request(@Nullable LiveCluster cluster, List<Input> input, List<Path> ruleFiles, List<Input> apply, String namespace,
      @Nullable Boolean toleratesExtendedResources, List<DelayedRelease<?>> releases) {
    public Request(@Nullable LiveCluster cluster, List<String> files, List<Path> ruleFiles, InputStream in) {
      this(cluster, List.of(Input.ofFiles(files, in)), ruleFiles, List.of(), "default", null, List.of());
    }
  }

  /**
   * An input, and a script whose steps on custom workloads can be played on it.
   *
   * @param hasChanges whether any change is of a known kind, even a custom workload that has no pods or does not fit its rule
   */
  public record Scripted(SimulationInput input, Script script, boolean hasChanges) {}

  /**
   * Reads the script, the live cluster, if there is one, and then the files. Returns {@code null} after reporting errors.
   *
   * @param scriptReader reads the script, whose steps may have objects of the given custom kinds
   */
  public static @Nullable Scripted read(Request request, Function<List<ResourceKind<?>>, Script> scriptReader, List<WatchScope<?>> watches,
      Progress progress, Problems problems) {
    List<ResourceKind<?>> watched = watches.stream().<ResourceKind<?>>map(WatchScope::kind).distinct().toList();
    WorkloadRules rules = WorkloadRules.read(request.ruleFiles(), problems);
    Script script = scriptReader.apply(rules.kindsAnd(List.of()));
    List<ResourceKind<?>> used = rules.kindsAnd(watched);
    List<ResourceKind<?>> kinds = Stream.concat(Stream.of(ComputeDomains.KIND), used.stream()).toList();
    List<Manifest> changes = new ArrayList<>();
    Inventory read = readCluster(sources(request, rules, watches, problems), changes, kinds, progress, problems);
    AppliedManifests given = readApplied(request, kinds, progress, problems);
    changes.addAll(given.inventory.manifests());
    if (problems.hasErrors()) {
      return null;
    }
    OversizedWorkloads.shrink(read, problems);
    ComputeDomains.addTemplates(read, changes, used);
    Boolean tolerates = Optional.ofNullable(request.toleratesExtendedResources()).or(() -> showsAddedTolerations(read)).orElse(null);
    CustomWorkloads.Expansion expansion = CustomWorkloads.expand(rules, read, changes, script, watched, problems);
    Inventory inventory = expansion.cluster();
    List<Manifest> applied = expansion.changes();
    ImpliedObjects.addTo(inventory, Stream.concat(applied.stream(), expansion.script().brings().stream()).toList());
    given.leftOut.addAll(expansion.leftOut());
    SimulationInput input =
        SimulationInput.of(inventory, rules, watched, tolerates, request.releases(), problems)
            .withChanges(applied, given.leftOut, expansion.workloads());
    return problems.hasErrors() ? null : new Scripted(input, expansion.script(), !changes.isEmpty());
  }

  private static Optional<Boolean> showsAddedTolerations(Inventory cluster) {
    return ExtendedResourceToleration.shownBy(cluster.all(Pod.class).stream().filter(Workloads::hasUid), pod -> {
      OwnerReference owner = OwnerReferences.controllerOf(pod);
      HasMetadata controller = owner == null ? null : cluster.find(owner.getKind(), pod.getMetadata().getNamespace(), owner.getName());
      return Workloads.templateSpec(controller);
    });
  }

  private static List<Source> sources(Request request, WorkloadRules rules, List<WatchScope<?>> watches, Problems problems) {
    LiveCluster cluster = request.cluster();
    List<Source> sources = new ArrayList<>(sources(request.input(), problems));
    Source dump = cluster == null || problems.hasErrors() ? null : cluster.read(watches, rules, problems);
    if (dump != null) {
      sources.add(0, dump);
    }
    return sources;
  }

  private static List<Source> sources(List<Input> inputs, Problems problems) {
    return inputs.stream().flatMap(input -> input.sources(problems).stream()).toList();
  }

  private static Inventory readCluster(
      List<Source> sources, List<Manifest> changes, Collection<ResourceKind<?>> kinds, Progress progress, Problems problems) {
    var inventory = new Inventory(problems, (earlier, later) -> {
      if (!Workloads.hasUid(earlier.object())) {
        return later;
      }
      changes.add(later); // a manifest over an object of a dump, as if it were given with --apply
      return earlier;
    });
    readInto(new WithoutEndedHooks(inventory, problems), sources, "default", kinds, progress, problems);
    if (!problems.hasErrors() && inventory.manifests().isEmpty()) {
      problems.error(new Problem(null, "", "", "nothing in the input is used by a simulation", "give it nodes and pods, or workloads"));
    }
    return inventory;
  }

  /** A chart in the input stands for its installed state, in which its hooks have ended. */
  private record WithoutEndedHooks(Inventory inventory, Problems problems) implements ManifestSink {
    @Override
    public void accept(Manifest manifest) {
      if (HelmHooks.isAwaited(manifest.object())) {
        problems.warning("ended hook", new Problem(manifest.origin(), manifest.subject(), "",
            "is left out, since this hook has ended once Helm has installed the chart",
            "to see whether it fits, give the chart with --apply"));
      } else {
        inventory.accept(manifest);
      }
    }

    @Override
    public void broken(Manifest manifest) {
      inventory.broken(manifest);
    }
  }

  /** Controllers and reports read the objects too, so their values are bounded before the scheduler gets them. */
  private record Bounded(ManifestSink sink) implements ManifestSink {
    @Override
    public void accept(Manifest manifest) {
      sink.accept(new Manifest(ObjectBounds.boundValues(manifest.object()), manifest.origin()));
    }

    @Override
    public void broken(Manifest manifest) {
      sink.broken(manifest);
    }

    @Override
    public void unknownWorkload(String subject) {
      sink.unknownWorkload(subject);
    }
  }

  /** Reads the manifests of {@code --apply}. Those without a namespace take the request's. */
  private static AppliedManifests readApplied(Request request, Collection<ResourceKind<?>> kinds, Progress progress, Problems problems) {
    var applied = new AppliedManifests(problems);
    for (Input input : request.apply()) {
      List<Source> sources = input.sources(problems);
      readInto(applied, sources, request.namespace(), kinds, progress, problems);
      applied.endOf(sources);
    }
    for (Manifest manifest : applied.inventory.withGeneratedNames()) {
      String what = "kubectl apply would fail for an object without a name";
      String advice = "it is created here as by kubectl create";
      problems.warning(what, new Problem(manifest.origin(), manifest.subject(), "metadata.generateName", what, advice));
    }
    return applied;
  }

  /** Reads the manifests of a question's subject. */
  public static List<Manifest> readSubject(Input input, Collection<ResourceKind<?>> kinds, Progress progress, Problems problems) {
    var inventory = new Inventory(problems);
    readInto(inventory, input.sources(problems), "default", kinds, progress, problems);
    return inventory.manifests();
  }

  private static void readInto(
      ManifestSink sink, List<Source> sources, String namespace, Collection<ResourceKind<?>> kinds, Progress progress,
      Problems problems) {
    new ManifestReader(new Bounded(sink), problems, (source, bytes, objects) -> progress.show(() -> text(source, bytes, objects)), kinds)
        .read(sources, namespace);
    progress.clear();
  }

  private static String text(Source source, long bytes, long objects) {
    String share =
        source.size() > 0
            ? 100 * bytes / source.size() + "% of " + megabytes(source.size())
            : megabytes(bytes);
    return "reading " + source.name() + ": " + share + ", " + objects + " objects";
  }

  private static String megabytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
  }
}
