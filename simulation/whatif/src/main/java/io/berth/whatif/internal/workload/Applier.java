package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.internal.AdminAccess;
import io.berth.manifests.internal.GeneratedNames;
import io.berth.manifests.internal.HelmHooks;
import io.berth.objects.internal.ObjectBounds;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RefusedException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes manifests to the cluster. What is refused becomes a problem with the manifest's position. */
public final class Applier {
  /** The treatment of an object that exists already. */
  public enum Mode {
    /** It is an error. */
    CREATE,
    /** It is merged as by {@code kubectl apply}. */
    APPLY,
    /** It is merged, and a change of an immutable field is only a warning. */
    FORCE
  }

  /** The effect of a manifest, in kubectl's words. */
  public enum Result { CREATED, CONFIGURED, UNCHANGED, REFUSED }

  /** A refusal by a ResourceQuota or LimitRange is an answer about the cluster, not a fault of the input. */
  private static final Pattern BY_POLICY = Pattern.compile("(exceeded|failed) quota| per (Container|Pod) is |of the LimitRange");
  private static final String TIME_ADDED = "spec.taint.timeAdded";

  private final InMemoryCluster cluster;
  private final Supplier<Instant> clock;
  private final Problems problems;
  private final Ownership ownership;
  private final KubeletAdmission kubelet;
  private final PodLimit limit;
  private final ManifestMerger merger;
  private final GeneratedNames names = new GeneratedNames();
  private final Map<String, String> loadedNamespaces = new HashMap<>();
  private final Map<String, Shortfall> refused = new LinkedHashMap<>();
  private boolean namespacesDumped;

  Applier(InMemoryCluster cluster, Supplier<Instant> clock, Ownership ownership, KubeletAdmission kubelet,
      Collection<ResourceKind<?>> kinds, Problems problems) {
    this.clock = clock;
    this.kubelet = kubelet;
    this.cluster = cluster;
    this.ownership = ownership;
    this.problems = problems;
    limit = new PodLimit(problems);
    merger = new ManifestMerger(problems, kinds);
  }

  /** Stores an object of the input. */
  public void load(Manifest manifest) {
    namespacesDumped |= manifest.object() instanceof Namespace namespace && Workloads.hasUid(namespace);
    HasMetadata stored = create(manifest, completed(manifest.object()));
    if (stored != null && Workloads.isWorkload(stored)) {
      loadedNamespaces.put(kindAndName(stored), stored.getMetadata().getNamespace());
    }
    if (stored != null && !Workloads.hasUid(manifest.object())) {
      merger.loaded(stored);
    }
  }

  /** Adds what a written object leaves out. Without a finalizer, a node with a deletion time would vanish at its next update. */
  private static HasMetadata completed(HasMetadata object) {
    if (object instanceof Node && object.isMarkedForDeletion() && object.getFinalizers().isEmpty()) {
      return Fields.with(object, "metadata.finalizers", List.of(Workloads.INFERRED));
    }
    return object instanceof Pod pod ? PodStates.withAssumedStatus(pod) : object;
  }

  public Result apply(Manifest given, Mode mode) {
    var bounded = new Manifest(ObjectBounds.boundValues(given.object()), given.origin()); // it may come from a script or a rule
    Manifest manifest = named(mode == Mode.APPLY ? asNewRun(bounded) : bounded);
    HasMetadata live = cluster.get(manifest.object());
    if (live != null && mode == Mode.CREATE) {
      problems.error(new Problem(manifest.origin(), "", "", manifest.subject() + " is there already", "use apply, or another name"));
      return Result.REFUSED;
    }
    if (live == null && mode == Mode.APPLY) {
      warnOfNamespace(manifest);
      if (isRefusedByKubelet(manifest)) {
        return Result.REFUSED;
      }
    }
    HasMetadata stored = live == null ? create(manifest, manifest.object()) : update(manifest, live, mode);
    if (stored == null) {
      return Result.REFUSED;
    }
    refused.remove(manifest.subject());
    merger.applied(stored, manifest.object());
    if (live == null) {
      return Result.CREATED;
    }
    return stored.getMetadata().getResourceVersion().equals(live.getMetadata().getResourceVersion()) ? Result.UNCHANGED : Result.CONFIGURED;
  }

  void remove(HasMetadata stored) {
    merger.forget(stored);
    cluster.remove(stored);
  }

  /** Returns the objects that a quota, a LimitRange or a kubelet has refused, unless they were accepted later. */
  Collection<Shortfall> refused() {
    return refused.values();
  }

  /** A pod with a phase is said to have passed its kubelet already. */
  private boolean isRefusedByKubelet(Manifest manifest) {
    String reason = manifest.object() instanceof Pod pod && Fields.get(pod, "status.phase") == null ? kubelet.refusal(pod) : null;
    if (reason != null) {
      leaveOut(manifest, reason);
    }
    return reason != null;
  }

  private void leaveOut(Manifest manifest, String reason) {
    problems.guess("policy", problem(manifest, "", reason, "it is left out"));
    refused.put(manifest.subject(), new Shortfall(manifest.subject(), reason));
  }

  /** {@code helm template} often writes no namespace, and the workload would then be counted twice. */
  private void warnOfNamespace(Manifest manifest) {
    String namespace = Objects.toString(manifest.object().getMetadata().getNamespace(), "");
    if (namespace.equals("default")) {
      warnOfNamesake(manifest);
    } else if (namespacesDumped && !namespace.isEmpty() && knownNamespace(namespace) == null) {
      String what = "the dump has no namespace " + namespace + ", so kubectl apply would fail";
      problems.guess("no namespace", problem(manifest, "", what, "correct the name, or apply the Namespace first"));
    }
  }

  private void warnOfNamesake(Manifest manifest) {
    String namespace = loadedNamespaces.get(kindAndName(manifest.object()));
    if (namespace != null) {
      String what = "is created beside the one in namespace " + namespace;
      problems.guess("namesake", problem(manifest, "", what, "to change that one, use --apply with --namespace " + namespace));
    }
  }

  private static String kindAndName(HasMetadata object) {
    return object.getKind() + " " + object.getMetadata().getName();
  }

  /** Helm runs a hook anew for each event, and does not change its earlier Job or pod. Here the new run gets a name of its own. */
  private Manifest asNewRun(Manifest manifest) {
    HasMetadata object = manifest.object();
    if (!HelmHooks.isAwaited(object) || object.getMetadata().getName() == null || cluster.get(object) == null) {
      return manifest;
    }
    HasMetadata unnamed =
        Fields.with(Fields.with(object, "metadata.generateName", object.getMetadata().getName() + "-"), "metadata.name", "");
    return new Manifest(unnamed, manifest.origin());
  }

  private Manifest named(Manifest manifest) {
    HasMetadata object = manifest.object();
    ObjectMeta meta = object.getMetadata();
    if (meta.getName() != null && !meta.getName().isEmpty()) {
      return manifest;
    }
    String scope = object.getKind() + "/" + Objects.toString(meta.getNamespace(), "") + "/";
    String name = names.next(scope, meta.getGenerateName(), taken -> cluster.get(Fields.with(object, "metadata.name", taken)) != null);
    return new Manifest(Fields.with(object, "metadata.name", name), manifest.origin());
  }

  private @Nullable HasMetadata create(Manifest manifest, HasMetadata object) {
    if (object instanceof Pod pod && PodStates.isBound(pod) && cluster.node(PodStates.node(pod)) == null) {
      String what = "there is no node " + PodStates.node(pod) + " at that time";
      problems.error(problem(manifest, "spec.nodeName", what, "create it first, or leave this out"));
      return null;
    }
    if (object instanceof CronJob) {
      problems.warning("CronJob", problem(manifest, "", "is not expanded to pods, since it has none until its time comes", ""));
    }
    AdminAccess.check(manifest, this::knownNamespace, problems);
    return write(manifest, ownership.link(ManifestMerger.withoutMarker(object)), cluster::create);
  }

  private @Nullable HasMetadata knownNamespace(String name) {
    HasMetadata namespace = cluster.get(ResourceKind.NAMESPACES, "", name);
    return namespace == null || ManifestMerger.isInferred(namespace) ? null : namespace;
  }

  private @Nullable HasMetadata update(Manifest manifest, HasMetadata live, Mode mode) {
    HasMetadata merged = merger.merge(manifest, live);
    if (merged == null) {
      return null;
    }
    String immutable = Fields.isBuiltIn(live) ? ImmutableFields.firstChanged(live, merged).orElse(null) : null;
    if (immutable != null && mode == Mode.APPLY) {
      problems.error(problem(manifest, immutable, "is immutable, so kubectl apply would fail", "keep its value, or rename the object"));
      return null;
    } else if (immutable != null) {
      problems.warning("immutable", problem(manifest, immutable, "is immutable on a cluster", "it is changed here all the same"));
    }
    return write(manifest, merged, this::replace);
  }

  /**
   * Replaces a stored object. As on an API server, the taint of a DeviceTaintRule gets the present time if its effect changes and the
   * update sets no other time, so that tolerations count from that change.
   */
  HasMetadata replace(HasMetadata object) {
    HasMetadata live = cluster.get(object);
    Predicate<String> changes = path -> !Objects.equals(Fields.get(live, path), Fields.get(object, path));
    boolean renewed = object instanceof DeviceTaintRule && changes.test("spec.taint.effect") && !changes.test(TIME_ADDED);
    return cluster.update(renewed ? Fields.with(object, TIME_ADDED, clock.get().truncatedTo(ChronoUnit.SECONDS).toString()) : object);
  }

  private @Nullable HasMetadata write(Manifest manifest, HasMetadata object, UnaryOperator<HasMetadata> request) {
    RunTimes.check(object, Workloads.hasUid(manifest.object()) ? object : cluster.get(object), manifest.origin(), problems);
    try {
      return limit.admits(new Manifest(object, manifest.origin())) ? request.apply(object) : null;
    } catch (RefusedException e) {
      String what = "an API server would refuse it: " + e.getMessage();
      if (BY_POLICY.matcher(what).find()) {
        leaveOut(manifest, what);
      } else {
        problems.error(problem(manifest, "", what, "correct the object"));
      }
      return null;
    }
  }

  private static Problem problem(Manifest manifest, String field, String what, String advice) {
    return new Problem(manifest.origin(), manifest.subject(), field, what, advice);
  }
}
