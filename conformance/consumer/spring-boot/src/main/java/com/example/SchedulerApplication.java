package com.example;

import io.berth.app.metrics.MicrometerSchedulerMetrics;
import io.berth.cluster.Fabric8Cluster;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Schedules the pods that ask for the scheduler {@code berth}, and reports its metrics and health to the actuator. */
@SpringBootApplication
public class SchedulerApplication {
  public static void main(String[] args) {
    SpringApplication.run(SchedulerApplication.class, args);
  }

  @Bean
  KubernetesClient client() {
    return new KubernetesClientBuilder().build();
  }

  @Bean(initMethod = "start")
  Scheduler berth(KubernetesClient client, MeterRegistry registry) {
    Profile withQueues = DefaultProfile.builder("berth")
        .enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(FairShare.NAME, FairShare.factory())
        .build();
    return Scheduler.builder()
        .cluster(Fabric8Cluster.of(client))
        .profile(withQueues)
        .storedState("kube-system", "berth-state")
        .metrics(new MicrometerSchedulerMetrics(registry))
        .build();
  }

  /** Spring destroys this bean before the client, which the scheduler needs for the last write of its state. */
  @Bean
  DisposableBean berthShutdown(Scheduler berth) {
    return () -> {
      berth.close();
      berth.closed().toCompletableFuture().get(10, TimeUnit.SECONDS);
    };
  }

  @Bean
  HealthIndicator berthHealth(Scheduler berth) {
    return () -> berth.problem().or(berth::notReadyReason).map(why -> Health.down().withDetail("reason", why)).orElse(Health.up()).build();
  }
}
