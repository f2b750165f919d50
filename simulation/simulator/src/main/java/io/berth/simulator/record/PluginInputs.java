package io.berth.simulator.record;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.objects.internal.workloads.Operators;
import io.berth.simulator.internal.KeptText;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Objects and annotations that plugins read and that a recording does not contain by default. Immutable.
 *
 * <p>These objects are recorded with all their fields, because the recorder cannot know which ones matter. For the same reason it cannot
 * anonymise them: an anonymised recording contains no plugin inputs, except the pod groups of Kubernetes. Secrets are never recorded.
 * Text that Berth itself does not read, such as the data of a ConfigMap, becomes a placeholder unless {@link #withFields} names it.
 */
public final class PluginInputs {
  /** No additional objects or annotations. */
  public static final PluginInputs NONE = new PluginInputs(List.of(), Set.of(), Set.of());

  /** The workloads whose gangs are inferred. Backfill also reads whether a RayJob's pods end. Most clusters lack some of these kinds. */
  static final List<ResourceKind<?>> OPTIONAL_OWNERS = Operators.distributedKinds();

  private static final List<ResourceKind<?>> OWNERS = List.of(
      ResourceKind.of(CronJob.class), ResourceKind.of(Job.class), ResourceKind.of(Deployment.class), ResourceKind.of(DaemonSet.class));
  /** Plugins for these APIs also read the labels and annotations of the owners of pods. */
  private static final Set<String> APIS_WITH_OWNERS = Set.of("scheduling.run.ai", "scheduling.volcano.sh");

  private final List<WatchScope<?>> scopes;
  private final Set<String> annotations;
  private final Set<String> fields;

  private PluginInputs(List<WatchScope<?>> scopes, Set<String> annotations, Set<String> fields) {
    this.scopes = scopes;
    this.annotations = annotations;
    this.fields = fields;
  }

  /** Returns the inputs of a scheduler with these watches. Kinds that recordings contain by default are ignored. */
  public static PluginInputs of(Collection<WatchScope<?>> watches) {
    List<WatchScope<?>> further = watches.stream().filter(scope -> RecordedKind.of(scope.kind().toString()).isEmpty()).toList();
    return new PluginInputs(further, Set.of(), Set.of());
  }

  /** Returns a copy with which these annotations are recorded. */
  public PluginInputs withAnnotations(Collection<String> keys) {
    return new PluginInputs(scopes, Set.copyOf(keys), fields);
  }

  /**
   * Returns a copy with which these fields of any kind are recorded with their text.
   *
   * @param names the ends of paths, such as {@code containers.args}. A leading dot, as in {@code .data}, stands for the object's root
   */
  public PluginInputs withFields(Collection<String> names) {
    return new PluginInputs(scopes, annotations, Set.copyOf(names));
  }

  /** Returns the additional kinds. */
  public List<ResourceKind<?>> kinds() {
    return scopes.stream().<ResourceKind<?>>map(WatchScope::kind).distinct().toList();
  }

  /** Returns the further kinds whose objects are recorded as owners of pods. An anonymised recording has only the Jobs. */
  public List<ResourceKind<?>> ownerKinds() {
    List<ResourceKind<?>> whole = kinds();
    boolean readsOwners = whole.stream().anyMatch(kind -> APIS_WITH_OWNERS.contains(kind.group()));
    boolean readsJobs = whole.stream().anyMatch(kind -> kind.kind().equals("PodGroup")); // a gang's Job shows whether members will return
    return Stream.concat(OWNERS.stream(), OPTIONAL_OWNERS.stream())
        .filter(kind -> whole.stream().noneMatch(other -> other.toString().equals(kind.toString()))) // a plugin may have its own class
        .filter(kind -> readsOwners || (readsJobs && kind.type() == Job.class))
        .toList();
  }

  /** Returns the additional kinds that a recording with these options leaves out for privacy. */
  public List<ResourceKind<?>> withheld(ClusterRecorder.Options options) {
    return kinds().stream()
        .filter(kind -> options.anonymise() ? !PodGroupFields.describes(kind) : (kind.group().isEmpty() && kind.kind().equals("Secret")))
        .toList();
  }

  /** Returns all kinds to record, in an order in which their objects can be created. */
  List<RecordedKind<?>> recorded(ClusterRecorder.Options options) {
    List<RecordedKind<?>> all = new ArrayList<>();
    List<ResourceKind<?>> withheld = withheld(options);
    kinds().stream().filter(kind -> !withheld.contains(kind))
        .forEach(kind -> all.add(options.anonymise() ? PodGroupFields.of(kind) : RecordedKind.whole(kind)));
    Stream<RecordedKind<?>> owners = ownerKinds().stream().filter(kind -> !options.anonymise() || kind.type() == Job.class)
        .map(kind -> RecordedKind.typed(kind, WorkloadFields.ofOwner(kind)));
    Stream.concat(owners, RecordedKind.of(options.devices()).stream())
        .forEach(kind -> all.add(options.anonymise() ? kind : kind.withReadAnnotations()));
    var kept = new KeptText(Stream.concat(fields.stream(), annotations.stream().map(key -> "metadata.annotations." + key)).toList());
    return options.anonymise() ? all : all.stream().<RecordedKind<?>>map(kind -> kind.withOnly(kept)).toList();
  }

  /** Returns the watches that record a kind. */
  @SuppressWarnings("unchecked") // equal kinds have the same class
  <T extends HasMetadata> List<WatchScope<T>> scopes(ResourceKind<T> kind) {
    List<WatchScope<T>> ofKind = scopes.stream().filter(scope -> scope.kind().equals(kind)).map(scope -> (WatchScope<T>) scope).toList();
    return ofKind.isEmpty() || ofKind.contains(kind.all()) ? List.of(kind.all()) : ofKind;
  }
}
