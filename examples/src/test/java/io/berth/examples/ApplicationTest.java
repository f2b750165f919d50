package io.berth.examples;

import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.SchedulerService;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.cluster.LeaseOptions;
import io.berth.cluster.UnusableException;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.PodFixture;
import io.berth.testserver.TestApiServer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service with its real client, on the test server. */
final class ApplicationTest {
  private final SchedulerConfiguration configuration = SchedulerConfiguration.ofDefaults(List.of("berth"));

  private static String awaitNode(TestApiServer server, PodFixture fixture) {
    Pod pod = server.cluster().create(fixture.schedulerName("berth").obj());
    return server.client().resource(pod)
        .waitUntilCondition(now -> now.getSpec().getNodeName() != null, 1, TimeUnit.MINUTES).getSpec().getNodeName();
  }

  private static String awaitMessage(TestApiServer server, PodFixture fixture) {
    Pod pod = server.cluster().create(fixture.schedulerName("berth").obj());
    return server.client().resource(pod).waitUntilCondition(now -> !now.getStatus().getConditions().isEmpty(), 1, TimeUnit.MINUTES)
        .getStatus().getConditions().get(0).getMessage();
  }

  @Test
  void theServiceIsElectedAndBindsAPod() throws UnusableException {
    try (var server = TestApiServer.start();
        var service = SchedulerService.start(server.client(), configuration)) {
      server.cluster().create(node("n1").cpu("2").obj());
      server.cluster().create(pod("web").schedulerName("berth").cpu("1").obj());

      Pod web = server.client().pods().withName("web").waitUntilReady(1, TimeUnit.MINUTES);

      assertThat(web.getSpec().getNodeName()).isEqualTo("n1");
      assertThat(service.notReadyReason()).isEmpty();
      assertThat(service.scrape()).contains("leader_election_master_status{name=\"berth\"} 1");
    }
  }

  @Tag("slow")
  @Test
  void theFirstSampleKeepsItsRuleItsQueuesAndItsDevices() throws UnusableException {
    try (var server = TestApiServer.start()) {
      server.cluster().createAll(List.of(node("n1").cpu("4").obj(), KaiQueue.of("team", "").withLimit("cpu", 1000), deviceClass("gpu"),
          slice("n1", "gpu-0"), claim("old", "gpu", 1), claim("new", "gpu", 1)));

      try (var service = SchedulerService.start(server.client(), FourParts.profile())) {
        assertThat(awaitNode(server, pod("db").label("database", "orders").cpu("4"))).isEqualTo("n1");
        assertThat(awaitMessage(server, pod("web").priority(10).cpu("1"))).contains("databases are protected");
        assertThat(awaitMessage(server, pod("large").label("kai.scheduler/queue", "team").cpu("2"))).contains("limit");
        assertThat(awaitNode(server, pod("nightly").claims("old"))).isEqualTo("n1");
        assertThat(awaitNode(server, pod("serving").priority(10).claims("new"))).isEqualTo("n1");

        assertThat(server.cluster().pod("nightly")).isNull();
        assertThat(service.scrape()).contains("berth_evictions_total{cause=\"preemption\"} 1", "berth_stored_state_up 1", "jvm_memory");
      }
      assertThat(server.cluster().events()).anyMatch(event -> event.regarding().equals("default/db") && event.reason().equals("Scheduled"));
    }
  }

  @Tag("slow")
  @Test
  void aListenerOfTheApplicationCountsEvictions() throws UnusableException {
    try (var server = TestApiServer.start()) {
      server.cluster().createAll(List.of(node("n1").cpu("2").obj(), pod("batch").cpu("2").on("n1").obj()));
      var registry = new SimpleMeterRegistry();

      try (var service = startCounting(server.client(), registry)) {
        assertThat(awaitNode(server, pod("urgent").priority(10).cpu("2"))).isEqualTo("n1");
        assertThat(registry.counter("evictions", "namespace", "default").count()).isOne();
      }
    }
  }

  private SchedulerService startCounting(KubernetesClient client, SimpleMeterRegistry registry) throws UnusableException {
    SchedulerService service = SchedulerService.builder(client, configuration).metrics(registry).build();
    service.scheduler().room().addListener(new RoomListener() {
      @Override
      public void evicted(Reservation reservation, RoomRequest.Victim victim) {
        registry.counter("evictions", "namespace", victim.pod().namespace()).increment();
      }
    });
    service.start();
    return service;
  }

  /** The Lease lasts for an hour, so the standby leads in time only if the leader gives it back. */
  private SchedulerService startReplica(KubernetesClient client) throws UnusableException {
    LeaseOptions lease = LeaseOptions.of("default", "berth").withTimes(Duration.ofHours(1), Duration.ofMinutes(5), Duration.ofMillis(100));
    return SchedulerService.builder(client, configuration).lease(lease).build().start();
  }

  @Tag("slow")
  @Test
  void aStandbyTakesOverWhenTheLeaderIsClosed() throws UnusableException {
    try (var server = TestApiServer.start(); var leader = startReplica(server.client())) {
      server.cluster().create(node("n1").obj());
      awaitNode(server, pod("first"));

      try (var standby = startReplica(server.client())) {
        assertThat(standby.isLeader()).isFalse();
        leader.close();

        assertThat(awaitNode(server, pod("second"))).isEqualTo("n1");
        assertThat(standby.isLeader()).isTrue();
        assertThat(leader.ended()).isCompleted();
      }
    }
  }

  @Tag("slow")
  @Test
  void aBrokenLeaderGivesItsLeaseBackWithoutBeingClosed() throws UnusableException {
    try (var server = TestApiServer.start(); var leader = startReplica(server.client())) {
      server.cluster().create(node("n1").obj());
      awaitNode(server, pod("first"));

      leader.scheduler().schedulingExecutor().execute(() -> {
        throw new NoClassDefFoundError("a library of a plugin");
      });

      assertThat(leader.ended()).failsWithin(Duration.ofMinutes(1));
      assertThat(leader.problem().orElseThrow()).contains("a library of a plugin");
      try (var standby = startReplica(server.client())) {
        assertThat(awaitNode(server, pod("second"))).isEqualTo("n1");
        assertThat(standby.isLeader()).isTrue();
      }
    }
  }

  @Tag("slow")
  @Test
  void theLeaseIsRenewedWhileOneTaskOccupiesTheSchedulersThread() throws UnusableException {
    try (var server = TestApiServer.start(); var leader = startReplica(server.client())) {
      server.cluster().create(node("n1").obj());
      awaitNode(server, pod("first"));
      var lease = server.client().leases().withName("berth");
      Set<Object> renewals = ConcurrentHashMap.newKeySet();

      var task = leader.scheduler().call(() -> lease
          .waitUntilCondition(now -> renewals.add(now.getSpec().getRenewTime()) && renewals.size() > 3, 1, TimeUnit.MINUTES));

      assertThat(task).succeedsWithin(Duration.ofMinutes(1));
      assertThat(leader.isLeader()).isTrue();
    }
  }

  @Tag("slow")
  @Test
  void aServiceThatLosesItsLeaseFailsItsProbes() throws UnusableException {
    try (var server = TestApiServer.start(); var service = startReplica(server.client())) {
      server.cluster().create(node("n1").obj());
      awaitNode(server, pod("first"));

      server.client().leases().withName("berth").patch(PatchContext.of(PatchType.JSON_MERGE),
          "{\"spec\": {\"holderIdentity\": \"other\"}}");

      assertThat(service.ended()).failsWithin(Duration.ofMinutes(1));
      assertThat(service.problem().orElseThrow()).contains("no longer the leader", "taken by other");
      assertThat(service.notReadyReason()).isPresent();
      assertThat(service.scheduler().closed()).succeedsWithin(Duration.ofMinutes(1));
    }
  }
}
