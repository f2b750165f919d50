package com.example;

import io.berth.app.metrics.MicrometerSchedulerMetrics;
import io.berth.cluster.Fabric8Cluster;
import io.berth.profile.DefaultProfile;
import io.berth.scheduler.Scheduler;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.micrometer.core.instrument.MeterRegistry;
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
    return Scheduler.builder()
        .cluster(Fabric8Cluster.of(client))
        .profile(DefaultProfile.builder("berth").build())
        .metrics(new MicrometerSchedulerMetrics(registry))
        .build();
  }

  @Bean
  HealthIndicator berthHealth(Scheduler berth) {
    return () -> berth.problem().or(berth::notReadyReason).map(why -> Health.down().withDetail("reason", why)).orElse(Health.up()).build();
  }
}
