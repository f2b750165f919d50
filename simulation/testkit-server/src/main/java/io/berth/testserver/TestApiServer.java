package io.berth.testserver;

import io.berth.framework.RealTime;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.KindCatalogue;
import io.berth.simulator.Controller;
import io.berth.simulator.DisruptionController;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.controllers.ResourceClaimController;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.mockwebserver.MockWebServer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * An {@link InMemoryCluster} behind the Kubernetes API, on a free port of loopback. Use it to test an application with its real client:
 *
 * <pre>{@code
 * try (var server = TestApiServer.start();
 *     var service = SchedulerService.start(server.client(), configuration)) {
 *   server.cluster().create(node("n1").cpu("2").obj());
 * }
 * }</pre>
 *
 * <p>It serves lists, watches over WebSockets, writes, patches, bindings, evictions and Leases. It has the namespaces {@code default} and
 * {@code kube-system}, kubelets that start and end pods at once, and the controllers for disruption budgets and resource claims. It has no
 * controllers for workloads, no authentication, no server-side apply, and does not validate objects. Unlike a real server, it accepts an
 * object whose namespace does not exist. Time is real. Thread-safe.
 */
public final class TestApiServer implements AutoCloseable {
  /** The mock server logs each request. The field keeps the level from being garbage-collected with its logger. */
  private static final Logger MOCK_LOG = Logger.getLogger("io.fabric8.mockwebserver");

  private final ServerThreads threads = new ServerThreads();
  private final InMemoryCluster cluster;
  private final List<Controller> controllers;
  private final MockWebServer server;
  private final String url;
  private final KubernetesClient client;

  private TestApiServer(List<ResourceKind<?>> customKinds) {
    ScheduledExecutorService thread = threads.main();
    var time = new RealTime(thread);
    cluster = InMemoryCluster.builder(time, thread).admission(true).build();
    KindCatalogue.entries().forEach(entry -> cluster.register(entry.kind()));
    Stream.of(ConfigMap.class, Lease.class, Event.class).forEach(type -> cluster.register(ResourceKind.of(type)));
    customKinds.forEach(cluster::register);
    Stream.of("default", "kube-system")
        .forEach(name -> cluster.create(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build()));
    KubeletOptions atOnce = KubeletOptions.defaults()
        .withStartDelay(Duration.ZERO).withReadyDelay(Duration.ZERO).withTerminationDelay(Duration.ZERO).withResizeDelay(Duration.ZERO);
    controllers = List.of(new SimulatedKubelet(cluster, time, thread, atOnce), new DisruptionController(cluster, time, thread),
        new ResourceClaimController(cluster, time, thread, Duration.ZERO));
    controllers.forEach(Controller::start);

    server = new MockWebServer();
    server.setDispatcher(new Routes(cluster, threads));
    server.start(InetAddress.getLoopbackAddress(), 0);
    url = "http://localhost:" + server.getPort();
    Config config = Config.empty(); // neither the user's kubeconfig nor a proxy
    config.setMasterUrl(url + "/");
    config.setNamespace("default");
    client = new KubernetesClientBuilder().withConfig(config).build();
  }

  /**
   * Starts a server that has the kinds which scheduling uses, ConfigMaps, Leases and Events.
   *
   * @param customKinds further kinds, as if their definitions were installed. A kind is also served once the test has created an object of
   *     its class in the {@link #cluster}. The server keeps the fields of a request that the kind's class lacks
   */
  public static TestApiServer start(ResourceKind<?>... customKinds) {
    if (MOCK_LOG.getLevel() == null) {
      MOCK_LOG.setLevel(Level.WARNING);
    }
    return new TestApiServer(List.of(customKinds));
  }

  /** Returns the cluster, to create and read objects without a request. Clients see each change. */
  public InMemoryCluster cluster() {
    return cluster;
  }

  /** Returns a client of this server, in the namespace {@code default}. The server closes it. */
  public KubernetesClient client() {
    return client;
  }

  /** Returns the server's address, for an application that builds its own client. */
  public String url() {
    return url;
  }

  /** Writes a kubeconfig for this server, and returns the file. */
  public Path writeKubeconfig(Path file) throws IOException {
    return Files.writeString(file, """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, namespace: default}}]
        clusters: [{name: test, cluster: {server: "%s"}}]
        """.formatted(url));
  }

  /** Closes the client and the port, and ends the threads. The cluster can still be read. Close your application first. */
  @Override
  public void close() {
    client.close();
    server.shutdown();
    controllers.forEach(Controller::stop);
    threads.close();
  }
}
