package io.berth.examples;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.Profile;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.resize.admission.LiveResizeAdmission;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.webhook.FailurePolicy;
import io.berth.webhook.ResizeInformers;
import io.berth.webhook.ResizeReviewHandler;
import io.berth.webhook.WebhookScope;
import io.berth.webhook.http.Reply;
import java.time.Clock;
import java.time.Duration;

/** The resize webhook inside your own HTTPS server, by the rules of your scheduler's configuration. Thread-safe. */
record OwnWebhook(ResizeInformers informers, ResizeReviewHandler handler) implements AutoCloseable {

  static OwnWebhook start(Cluster cluster, SchedulerConfiguration scheduler) {
    var admission = LiveResizeAdmission.withLedger(scheduler.effectiveRequests(), Duration.ofSeconds(30), Clock.systemUTC());
    admission.setRules(QueueCapacity.jobRules(scheduler.profiles()));
    var informers = new ResizeInformers(admission, SchedulerMetrics.NONE, System.err::println);
    informers.start(cluster, false); // true would also follow KAI's Config
    var scope = WebhookScope.ofSchedulers(scheduler.profiles().stream().map(Profile::schedulerName).toList());
    return new OwnWebhook(informers, new ResizeReviewHandler(admission::review, scope, FailurePolicy.FAIL, SchedulerMetrics.NONE));
  }

  /** Answers the body of a POST. Until the cluster has been read, a pod would seem to have no queue, so no review is answered. */
  Reply review(byte[] body) {
    return informers.notReadyReason().or(informers::problem).map(why -> Reply.of(503, "text/plain", why))
        .orElseGet(() -> handler.handle(body));
  }

  @Override
  public void close() {
    informers.close();
  }
}
