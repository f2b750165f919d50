package com.example;

import io.berth.app.SchedulerService;
import io.berth.app.config.GpuCluster;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.cluster.UnusableException;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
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

  /** Spring closes this bean before the client, which the service needs for its last writes. */
  @Bean
  SchedulerService berth(KubernetesClient client, MeterRegistry registry) throws UnusableException {
    Profile profile = DefaultProfile.builder("berth").enable(GpuCluster.NAME, GpuCluster.factory()).build();
    return SchedulerService.builder(client, SchedulerConfiguration.of(profile)).metrics(registry).build().start();
  }

  @Bean
  HealthIndicator berthHealth(SchedulerService berth) {
    return () -> berth.notReadyReason().map(why -> Health.down().withDetail("reason", why)).orElse(Health.up()).build();
  }
}
