package io.berth.examples;

import io.berth.profile.DefaultProfile;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SampleObjects;
import io.berth.simulator.VirtualTime;

/** Schedules two pods with the default profile on an in-memory cluster, in virtual time. */
public final class EmbeddedScheduler {
  public static void main(String[] args) {
    var time = VirtualTime.create();
    var cluster = InMemoryCluster.on(time);
    cluster.create(SampleObjects.node("n1", "1", "4Gi"));
    cluster.create(SampleObjects.pod("db", "700m", "1Gi"));
    cluster.create(SampleObjects.pod("web", "700m", "1Gi"));
    try (var scheduler = Scheduler.builder().cluster(cluster).profile(DefaultProfile.profile())
        .singleThreaded(time, time.executor()).build()) {
      scheduler.start();
      time.run();
    }
    cluster.events().forEach(event -> System.out.println(event.regarding() + ": " + event.note()));
  }
}
