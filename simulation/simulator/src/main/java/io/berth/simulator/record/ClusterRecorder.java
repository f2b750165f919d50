package io.berth.simulator.record;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ClusterEvents.Watch;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.simulator.record.Recording.Type;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Records a cluster by watching it, a simulated or a real one. What is there when the first lists of all kinds have come is the start; after
 * that each change is written as the watches tell of it, those that do not touch a recorded field left out. It never writes to the cluster.
 *
 * <p>A kind that the cluster lacks or refuses is left out with a warning; pods and nodes are required.
 *
 * <p>Everything runs on the given executor, which has to be serial.
 */
public final class ClusterRecorder {

  /** Annotations that anonymising keeps, or that only a simulation sets. */
  private static final Set<String> NOT_THE_USERS = Set.of(AnnotationKeys.INFERRED, AnnotationKeys.DESIRED_REPLICAS,
      AnnotationKeys.REVISION, AnnotationKeys.ARGO_DESIRED_REPLICAS, AnnotationKeys.ARGO_REVISION);

  private final InstantSource clock;
  private final Executor executor;
  private final RecordingWriter writer;
  private final Names names;
  private final List<Watch> watches = new ArrayList<>();
  private final List<Kept<?>> kinds = new ArrayList<>();
  private final List<RecordedKind<?>> recorded;
  private final Set<String> withheldAnnotations = new TreeSet<>();
  private int unsynced;
  private Instant start;
  private boolean ended;
  private volatile @Nullable String problem;
  private volatile boolean begun;
  private long changes;

  private ClusterRecorder(InstantSource clock, Executor executor, RecordingWriter writer, Options options, PluginInputs inputs) {
    this.clock = clock;
    this.executor = executor;
    this.writer = writer;
    this.names = options.anonymise() ? new Anonymiser() : Names.PLAIN;
    this.recorded = inputs.recorded(options);
    this.unsynced = recorded.stream().mapToInt(kind -> inputs.scopes(kind.kind()).size()).sum();
    this.start = clock.instant();
  }

  /**
   * What is recorded, and how.
   *
   * @param anonymise whether names are replaced
   * @param devices whether devices and claims are recorded
   */
  public record Options(boolean anonymise, boolean devices) {}

  /**
   * Starts to record.
   *
   * @param clock tells when a change came
   * @param executor where everything runs, one task after the other; one that runs tasks at once does for a cluster in virtual time
   * @param out where the recording goes; {@link #end} closes it
   */
  public static ClusterRecorder start(ClusterEvents cluster, InstantSource clock, Executor executor, OutputStream out, Options options)
      throws IOException {
    return start(cluster, clock, executor, out, options, PluginInputs.NONE);
  }

  /** Starts to record the default kinds and the inputs of plugins. */
  public static ClusterRecorder start(
      ClusterEvents cluster, InstantSource clock, Executor executor, OutputStream out, Options options, PluginInputs inputs)
      throws IOException {
    return new ClusterRecorder(clock, executor, new RecordingWriter(out, false), options, inputs).watching(cluster, inputs);
  }

  /** Starts to record everything, devices included; whether names are replaced says {@code anonymise}. */
  public static ClusterRecorder start(ClusterEvents cluster, InstantSource clock, Executor executor, OutputStream out, boolean anonymise)
      throws IOException {
    return start(cluster, clock, executor, out, new Options(anonymise, true));
  }

  /** Starts a recording that plays up to its last {@link #flush} if it is never ended. For Berth's own commands. */
  public static ClusterRecorder startLive(
      ClusterEvents cluster, InstantSource clock, Executor executor, OutputStream out, Options options, PluginInputs inputs)
      throws IOException {
    return new ClusterRecorder(clock, executor, new RecordingWriter(out, true), options, inputs).watching(cluster, inputs);
  }

  /** Writes out what has been recorded so far. On the executor. */
  public void flush() {
    guarded(writer::flush);
  }

  private ClusterRecorder watching(ClusterEvents cluster, PluginInputs inputs) {
    recorded.forEach(kind -> watch(cluster, kind, inputs));
    return this;
  }

  private <T extends HasMetadata> void watch(ClusterEvents cluster, RecordedKind<T> kind, PluginInputs inputs) {
    List<WatchScope<T>> scopes = inputs.scopes(kind.kind());
    var kept = new Kept<>(kind, scopes.size() > 1);
    kinds.add(kept);
    scopes.forEach(scope -> watches.add(cluster.watch(scope, new Feed<>(kept))));
  }

  /** How many changes have been written. On the executor. */
  public long changes() {
    return changes;
  }

  /** Returns the keys of the annotations that built-in plugins read, and that anonymising has left out so far. On the executor. */
  public List<String> withheldAnnotations() {
    return List.copyOf(withheldAnnotations);
  }

  /** Whether everything that was there at the start has been written. On any thread. */
  public boolean hasBegun() {
    return begun;
  }

  /** Why the recording is not whole, if so. On any thread. */
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  /** Ends the recording and closes the file, on the executor; a recording that is not whole stays without its end. */
  public void end() {
    watches.forEach(Watch::close);
    executor.execute(
        () -> {
          if (!ended && unsynced > 0) {
            fail("the cluster's objects have not all been listed; whoever records needs the right to list and watch " + plurals(recorded));
          }
          guarded(() -> writer.end(problem == null ? offset() : null));
          ended = true;
        });
  }

  private static String plurals(List<RecordedKind<?>> kinds) {
    return String.join(", ", kinds.stream().map(each -> each.kind().plural()).toList());
  }

  private Duration offset() {
    Duration offset = Duration.between(start, clock.instant());
    return offset.isNegative() ? Duration.ZERO : offset;
  }

  private void fail(String why) {
    problem = problem == null ? why : problem;
  }

  private interface Write {
    void run() throws IOException;
  }

  private void guarded(Write write) {
    if (ended) {
      return;
    }
    try {
      write.run();
    } catch (IOException e) {
      fail("the recording could not be written: " + e.getMessage());
    }
  }

  private void begin() throws IOException {
    start = clock.instant();
    writer.header(start, names.hidden(), recorded, kinds.stream().mapToInt(kind -> kind.initial.size()).sum());
    for (Kept<?> kind : kinds) {
      kind.begin();
    }
    begun = true;
  }

  /** The events of one watch. */
  private final class Feed<T extends HasMetadata> implements EventSink<T> {
    final Kept<T> kept;

    /** True while the start of the recording still waits for this watch. */
    boolean awaited = true;

    Feed(Kept<T> kept) {
      this.kept = kept;
    }

    @Override
    public void added(T object) {
      executor.execute(() -> guarded(() -> kept.entered(object)));
    }

    @Override
    public void updated(T oldObject, T newObject) {
      executor.execute(() -> guarded(() -> kept.changed(newObject)));
    }

    @Override
    public void deleted(T last, boolean finalStateUnknown) {
      executor.execute(() -> guarded(() -> kept.gone(last)));
    }

    @Override
    public void synced() {
      executor.execute(this::stopWaiting);
    }

    private void stopWaiting() {
      if (awaited && --unsynced == 0) {
        guarded(ClusterRecorder.this::begin);
      }
      awaited = false;
    }

    @Override
    public void interrupted(WatchFailure failure) {
      executor.execute(
          () -> {
            if (!awaited || !failure.isKindUnavailable()) {
              EventSink.super.interrupted(failure);
            } else if (kept.kind.kind().equals(ResourceKind.PODS) || kept.kind.kind().equals(ResourceKind.NODES)) {
              fail(failure.message());
            } else if (failure.reason() == WatchFailure.Reason.NOT_SERVED && PluginInputs.OPTIONAL_OWNERS.contains(kept.kind.kind())) {
              stopWaiting();
            } else {
              LoggerFactory.getLogger(ClusterRecorder.class).warn("{}; recording without this kind", failure.message());
              stopWaiting();
            }
          });
    }

    @Override
    public void stopped(@Nullable Throwable cause) {
      if (cause != null) {
        executor.execute(() -> fail("the watch of " + kept.kind.kind().plural() + " has ended: " + cause.getMessage()));
      }
    }
  }

  /** The objects of one kind, by namespace and name. */
  private final class Kept<T extends HasMetadata> {
    final RecordedKind<T> kind;
    final Map<String, T> initial = new TreeMap<>();

    /** As they were written last. */
    final Map<String, Map<String, Object>> written = new TreeMap<>();

    /** For a kind with several watches, whose scopes may overlap: how many of them contain each object. */
    final Map<String, Integer> watchedBy = new HashMap<>();

    final boolean severalWatches;

    Kept(RecordedKind<T> kind, boolean severalWatches) {
      this.kind = kind;
      this.severalWatches = severalWatches;
    }

    void begin() throws IOException {
      for (Map.Entry<String, T> object : initial.entrySet()) {
        Map<String, Object> tree = kind.reduced(object.getValue(), names);
        writer.initial(kind.kind(), tree);
        written.put(object.getKey(), tree);
      }
      initial.clear();
    }

    private void entered(T object) throws IOException {
      if (severalWatches) {
        watchedBy.merge(key(object), 1, Integer::sum);
      }
      changed(object);
    }

    private void changed(T object) throws IOException {
      Map<String, String> annotations = object.getMetadata().getAnnotations();
      if (names.hidden() && annotations != null) {
        annotations.keySet().stream().filter(key -> AnnotationKeys.isRead(key) && !NOT_THE_USERS.contains(key))
            .forEach(withheldAnnotations::add);
      }
      String key = key(object);
      if (unsynced > 0) {
        initial.put(key, object);
        return;
      }
      Map<String, Object> tree = kind.reduced(object, names);
      Map<String, Object> before = written.put(key, tree);
      if (!tree.equals(before)) {
        write(before == null ? Type.ADD : Type.UPDATE, tree);
      }
    }

    private void gone(T last) throws IOException {
      String key = key(last);
      if (watchedBy.computeIfPresent(key, (k, count) -> count == 1 ? null : count - 1) != null) {
        return;
      }
      initial.remove(key);
      Map<String, Object> before = written.remove(key);
      if (before != null) {
        before.keySet().retainAll(List.of("apiVersion", "kind", "metadata"));
        RecordedKind.fieldsOf(before.get("metadata")).keySet().retainAll(List.of("name", "namespace", "uid"));
        write(Type.DELETE, before);
      }
    }

    private void write(Type type, Map<String, Object> tree) throws IOException {
      writer.change(offset(), type, kind.kind(), tree);
      changes++;
    }
  }

  private static String key(HasMetadata object) {
    String namespace = object.getMetadata().getNamespace();
    return (namespace == null ? "" : namespace) + '\0' + object.getMetadata().getName();
  }
}
