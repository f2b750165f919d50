package com.example;

import io.berth.cluster.Fabric8Cluster;
import io.berth.fit.FitCheck;
import io.berth.profile.DefaultProfile;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceUtils;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.time.Duration;
import java.util.List;

/** An operator that gives each {@link Pool} as many workers as the cluster has room for. */
public class PoolOperator implements Reconciler<Pool> {
  private final Workers workers;

  PoolOperator(FitCheck check) {
    workers = new Workers(check);
  }

  public static void main(String[] args) {
    KubernetesClient client = new KubernetesClientBuilder().build();
    FitCheck check = FitCheck.builder().profile(DefaultProfile.profile()).follow(Fabric8Cluster.of(client));
    var operator =
        new Operator(settings -> settings.withKubernetesClient(client).withSSABasedCreateUpdateMatchForDependentResources(false));
    operator.register(new PoolOperator(check));
    operator.installShutdownHook(Duration.ofSeconds(5));
    operator.start();
  }

  @Override
  public List<EventSource<?, Pool>> prepareEventSources(EventSourceContext<Pool> context) {
    return EventSourceUtils.dependentEventSources(context, workers);
  }

  /** Room may come free at any time, and a question is cheap. */
  @Override
  public UpdateControl<Pool> reconcile(Pool pool, Context<Pool> context) {
    workers.reconcile(pool, context);
    return UpdateControl.<Pool>noUpdate().rescheduleAfter(Duration.ofSeconds(2));
  }
}
