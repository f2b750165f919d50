package io.berth.cluster;

import io.berth.cluster.KindResources.Selection;
import io.berth.cluster.internal.RequestListener;
import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.internal.ExtraResources;
import io.berth.framework.internal.ReducingSink;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.watches.ApiServerSession;
import io.berth.objects.internal.watches.ApiServerSession.LeaseName;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A real cluster. Lists, watches and writes through the client's asynchronous HTTP, so that no thread ever waits for
 * the API server. Writes to one object are made in the order in which they were asked for, each after the one before it has its
 * answer. Every request has a time limit, and a watch that fails {@linkplain EventSink#interrupted notifies} its sink.
 *
 * <p>Wrap a fabric8 client, and give the result to the builder of a scheduler or a fit check. {@code SchedulerService} in {@code berth-app}
 * does that for a scheduler, and adds leader election.
 *
 * <pre>{@code
 * FitCheck check = FitCheck.builder().profile(DefaultProfile.profile()).follow(Fabric8Cluster.of(client));
 * }</pre>
 *
 * <p>As in client-go, a request is repeated when the server answers with {@code Retry-After}, a status patch also after a server error, and
 * equal events become a series. An eviction is never repeated here. Watched objects have no {@code managedFields}.
 *
 * <p>Does not close the client, which belongs to the caller. Thread-safe.
 *
 * <p>Read {@code Scheduler} next. In tests, {@code InMemoryCluster} takes the place of this class.
 */
public final class Fabric8Cluster implements ClusterSession, ApiServerSession {
  static {
    RequestListener.BRIDGE.set((cluster, listener) -> ((Fabric8Cluster) cluster).setRequestListener(listener));
  }

  /** How many times more writes than events may be under way. */
  private static final int EVENTS_SHARE = 4;

  private final KubernetesClient client;
  private final Transport transport;
  private final ServerProbe probe;
  private final Supplier<@Nullable String> fence;
  private final @Nullable LeaseName lease;
  /** The open watches of this session and of those that were opened from it. */
  private final Set<Reflector<?>> reflectors;
  private final Clock clock;
  private final Executor answers;
  private final String instance;
  private final RestCalls writeCalls;
  private final RestCalls eventCalls;
  private final RestWrites writes;
  private final RestEvents events;

  /**
   * Uses the client as it is configured, but for its retries.
   *
   * @param client stays the caller's to close; its {@code maxConcurrentRequests} is how many writes may be under way at once
   * @param clock stamps events
   * @param answers runs what follows an answer, and completes the stages that writes return; if it is {@code Runnable::run}, the
   *     client's network threads do
   * @param instance names this scheduler process in events, by custom the host's name
   */
  public Fabric8Cluster(KubernetesClient client, Clock clock, Executor answers, String instance) {
    this(client, clock, answers, instance, Watchdog.Delays.REAL);
  }

  Fabric8Cluster(KubernetesClient client, Clock clock, Executor answers, String instance, Watchdog.Delays delays) {
    this(client, clock, answers, instance, new Transport(client, delays), () -> null, null, ConcurrentHashMap.newKeySet());
  }

  private Fabric8Cluster(KubernetesClient client, Clock clock, Executor answers, String instance, Transport transport,
      Supplier<@Nullable String> fence, @Nullable LeaseName lease, Set<Reflector<?>> reflectors) {
    this.fence = fence;
    this.lease = lease;
    this.reflectors = reflectors;
    this.client = client;
    this.clock = clock;
    this.answers = answers;
    this.instance = instance;
    this.transport = transport;
    this.probe = new ServerProbe(transport);
    int most = client.getConfiguration().getMaxConcurrentRequests();
    // Events have a way of their own, so that no write waits behind them.
    this.eventCalls = new RestCalls(transport, answers, waiting -> eventsAtOnce(waiting, most), fence, () -> {});
    this.writeCalls = new RestCalls(transport, answers, waiting -> most, fence, eventCalls::sendWhatMay);
    this.writes = new RestWrites(writeCalls, client.getKubernetesSerialization());
    this.events = new RestEvents(eventCalls, transport, client.getKubernetesSerialization(), clock, instance);
  }

  /**
   * Returns the cluster that the client is connected to. Events carry the system's time and this host's name. Writes complete on daemon
   * threads that end when idle, so only the client has to be closed.
   */
  public static Fabric8Cluster of(KubernetesClient client) {
    var answers = new ThreadPoolExecutor(2, 2, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Fabric8Cluster::answerThread);
    answers.allowCoreThreadTimeOut(true);
    return new Fabric8Cluster(client, Clock.systemUTC(), answers, hostName());
  }

  /**
   * An event costs the API server about as much as a binding. So during other writes, events leave one at a time, as client-go's always
   * do. They catch up when the writes end, or before any would be dropped.
   */
  private int eventsAtOnce(int waiting, int most) {
    return waiting < RestEvents.MAX_DEFERRED && writeCalls.isBusy() ? 1 : Math.max(1, most / EVENTS_SHARE);
  }

  private static Thread answerThread(Runnable task) {
    Thread thread = new Thread(task, "berth-answers");
    thread.setDaemon(true);
    return thread;
  }

  static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return "unknown-host";
    }
  }

  /** Returns a cluster on the same client with a write queue of its own. The limit and the order of writes apply to each session. */
  @Override
  public ClusterSession openSession() {
    return new Fabric8Cluster(client, clock, answers, instance, transport, fence, lease, reflectors);
  }

  /** Returns the Lease of the election that this cluster belongs to. */
  @Override
  public Optional<LeaseName> requiredLease() {
    return Optional.ofNullable(lease);
  }

  /** Returns whether this cluster belongs to an election that this process does not lead. */
  @Override
  public boolean lacksLease() {
    return fence.get() != null;
  }

  /** Sets the listener for the requests of this cluster, its sessions and its {@linkplain LeaderElection elections}. */
  void setRequestListener(RequestListener listener) {
    transport.setListener(Objects.requireNonNull(listener, "listener"));
  }

  /** Returns a session whose writes leave only while the function returns {@code null}. */
  Fabric8Cluster fencedBy(LeaseName required, Supplier<@Nullable String> refusal) {
    return new Fabric8Cluster(client, clock, answers, instance, transport, refusal, required, ConcurrentHashMap.newKeySet());
  }

  LeaseLock leaseLock(LeaseOptions options) {
    return new LeaseLock(transport, client.getKubernetesSerialization(), clock, options);
  }

  Watchdog watchdog() {
    return transport.watchdog();
  }

  void post(Runnable task) {
    answers.execute(task);
  }

  /** Returns a future for each kind that completes when its open watches have delivered all that was written before this call. */
  Map<String, CompletableFuture<Void>> catchUp() {
    return reflectors.stream().collect(Collectors.toMap(Reflector::plural, Reflector::catchUp, CompletableFuture::allOf, TreeMap::new));
  }

  @Override
  public CompletionStage<Void> stopWrites() {
    events.close();
    return writeCalls.stop().runAfterBoth(eventCalls.stop(), () -> {});
  }

  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    return watch(kind.all(), sink);
  }

  @Override
  public <T extends HasMetadata> Watch watch(WatchScope<T> scope, EventSink<T> sink) {
    return watch(scope, sink instanceof ReducingSink<T> reducing ? reducing::reduce : UnaryOperator.identity(), sink);
  }

  /**
   * Watches a scope and keeps only a reduced form of each object, to save memory (client-go's {@code SetTransform}).
   *
   * @param transform called with each new version before it is stored or passed to the sink. It may modify its argument; the result must
   *     keep the UID and the resource version, and must not be written back
   */
  public <T extends HasMetadata> Watch watch(WatchScope<T> scope, UnaryOperator<T> transform, EventSink<T> sink) {
    KindResources.requireSameKind(scope.kind());
    return open(new Selection<>(scope, ""), transform, sink);
  }

  @Override
  public Watch watchPodsExcept(List<String> phases, EventSink<Pod> sink) {
    String fields = String.join(",", phases.stream().map(phase -> "status.phase!=" + phase).toList());
    return open(new Selection<>(ResourceKind.PODS.all(), fields), new SharedPodParts(), sink);
  }

  private <T extends HasMetadata> Watch open(Selection<T> selection, UnaryOperator<T> transform, EventSink<T> sink) {
    var reflector = new Reflector<>(client, transport, probe, selection, transform, sink);
    reflectors.add(reflector);
    reflector.start(() -> reflectors.remove(reflector));
    return reflector;
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> bind(ObjectRef<Pod> pod, String nodeName) {
    return writes.bind(pod, nodeName);
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> patchPodStatus(ObjectRef<Pod> pod, PodStatusPatch patch) {
    return writes.patchPodStatus(pod, patch);
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> patchExtraNodeAllocatableResources(ObjectRef<Pod> pod, List<Map<String, Object>> entries) {
    return writes.patchStatusFields(pod, Map.of(ExtraResources.FIELD, entries));
  }

  @Override
  public CompletionStage<EvictionOutcome> evict(ObjectRef<Pod> pod, @Nullable Long gracePeriodSeconds) {
    return writes.evict(pod, gracePeriodSeconds);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(
      ObjectRef<T> object, @Nullable Long gracePeriodSeconds) {
    return writes.delete(object, gracePeriodSeconds);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> get(ObjectRef<T> object) {
    return writes.get(object);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> create(ResourceKind<T> kind, T object) {
    return writes.create(kind, object);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> update(ResourceKind<T> kind, T object) {
    return writes.update(kind, object);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> updateStatus(ResourceKind<T> kind, T object) {
    return writes.updateStatus(kind, object);
  }

  @Override
  public void event(PodInfo regarding, @Nullable PodInfo related, EventNote note) {
    events.event(regarding, related, note);
  }

  @Override
  public void event(ObjectRef<?> regarding, EventNote note) {
    events.event(regarding, note);
  }
}
