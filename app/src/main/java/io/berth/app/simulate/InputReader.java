package io.berth.app.simulate;

import io.berth.app.Console;
import io.berth.app.ProgressLine;
import io.berth.app.internal.dump.ClusterDump;
import io.berth.app.internal.dump.ImpliedObjects;
import io.berth.app.internal.rules.CustomWorkloads;
import io.berth.app.internal.rules.WorkloadRules;
import io.berth.app.manifest.Inventory;
import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.ManifestReader;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.manifest.Source;
import io.berth.app.manifest.Sources;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.cluster.ResourceKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what the user named, and shows how far it has come. */
final class InputReader {

  private InputReader() {}

  /** The cluster and the files that a command names: its input, workload rules, and the manifests to apply with their default namespace. */
  record Request(@Nullable Path kubeconfig, List<String> files, List<Path> ruleFiles, List<String> apply, String namespace) {
    Request(@Nullable Path kubeconfig, List<String> files, List<Path> ruleFiles) {
      this(kubeconfig, files, ruleFiles, List.of(), "default");
    }
  }

  /**
   * Reads the cluster of the kubeconfig, if there is one, and then the files. Returns {@code null} after reporting errors.
   *
   * @param later the objects that a script will create
   */
  static @Nullable SimulationInput read(Request request, List<Manifest> later, World world, Console console, Problems problems) {
    WorkloadRules rules = WorkloadRules.read(request.ruleFiles(), problems);
    List<ResourceKind<?>> kinds = rules.kindsAnd(world.kinds());
    List<Manifest> changes = new ArrayList<>();
    Inventory inventory = readCluster(sources(request, rules, world, console, problems), changes, kinds, console, problems);
    changes.addAll(readApplied(request, kinds, console, problems));
    if (problems.hasErrors()) {
      return null;
    }
    var custom = new CustomWorkloads(rules, inventory, problems);
    custom.addToCluster();
    List<Manifest> applied = custom.replaceIn(changes, world.kinds());
    ImpliedObjects.addTo(inventory, Stream.concat(applied.stream(), later.stream()).toList());
    SimulationInput input = SimulationInput.of(inventory, rules, world.kinds(), problems).withChanges(applied);
    return problems.hasErrors() ? null : input;
  }

  private static List<Source> sources(Request request, WorkloadRules rules, World world, Console console, Problems problems) {
    Path kubeconfig = request.kubeconfig();
    List<Source> sources = new ArrayList<>(Sources.of(request.files(), console.in(), problems));
    ClusterDump dump = kubeconfig == null || problems.hasErrors() ? null : ClusterDump.read(kubeconfig, world.watches(), rules, problems);
    if (dump != null) {
      sources.add(0, dump.source());
    }
    return sources;
  }

  private static Inventory readCluster(
      List<Source> sources, List<Manifest> changes, Collection<ResourceKind<?>> kinds, Console console, Problems problems) {
    var inventory = new Inventory(problems, (earlier, later) -> {
      if (!Workloads.hasUid(earlier.object())) {
        return later;
      }
      changes.add(later); // a manifest over an object of a dump, as if it were given with --apply
      return earlier;
    });
    readInto(inventory, sources, "default", kinds, console, problems);
    if (!problems.hasErrors() && inventory.manifests().isEmpty()) {
      problems.error(new Problem(null, "", "", "nothing in the input is used by a simulation", "give it nodes and pods, or workloads"));
    }
    return inventory;
  }

  /** Reads the manifests of {@code --apply}. Those without a namespace take the request's. */
  private static List<Manifest> readApplied(Request request, Collection<ResourceKind<?>> kinds, Console console, Problems problems) {
    var inventory = new Inventory(problems);
    if (!request.apply().isEmpty()) {
      readInto(inventory, Sources.of(request.apply(), console.in(), problems), request.namespace(), kinds, console, problems);
    }
    for (Manifest manifest : inventory.withGeneratedNames()) {
      String what = "kubectl apply would fail for an object without a name";
      String advice = "it is created here as by kubectl create";
      problems.warning(what, new Problem(manifest.origin(), manifest.subject(), "metadata.generateName", what, advice));
    }
    return inventory.manifests();
  }

  /** Reads the manifests of a file that an option names. */
  static List<Manifest> readFile(String file, Collection<ResourceKind<?>> kinds, Console console, Problems problems) {
    var inventory = new Inventory(problems);
    readInto(inventory, Sources.of(List.of(file), console.in(), problems), "default", kinds, console, problems);
    return inventory.manifests();
  }

  private static void readInto(
      Inventory inventory, List<Source> sources, String namespace, Collection<ResourceKind<?>> kinds, Console console, Problems problems) {
    var progress = new ProgressLine(console);
    new ManifestReader(inventory, problems, (source, bytes, objects) -> progress.show(() -> text(source, bytes, objects)), kinds)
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
