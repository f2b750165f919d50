/**
 * A small HTTP and HTTPS server with bounded size, time and concurrency, for admission reviews, probes and metrics.
 *
 * <p>Artifact: {@code io.berth:berth-admission-webhook}
 */
@NullMarked
package io.berth.webhook.http;

import org.jspecify.annotations.NullMarked;
