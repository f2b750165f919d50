package io.berth.cluster;

import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EventRecorder;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes events of {@code events.k8s.io/v1}. Best effort: what does not get through, comes too fast or still waits at the end is
 * dropped and counted.
 *
 * <p>Equal events become a series. Its second occurrence is written at once. Later ones are only counted, and the count is written every
 * half hour and when the series has ended. Unlike upstream's, events with different notes are not equal. Thread-safe.
 *
 * <p>Source: client-go/tools/events/event_broadcaster.go, v0.38.0-rc.0.
 */
final class RestEvents implements EventRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(RestEvents.class);
  /** The number of events that may wait for other writes. */
  static final int MAX_DEFERRED = 4000;

  private static final int MOST_UNDER_WAY = 5000;
  private static final int MAX_NAME = 253;
  private static final int MAX_WORD = 128;
  private static final int MAX_SERIES = 10_000;
  private static final Duration REFRESH = Duration.ofMinutes(30);

  /** A series without an event for so long has ended. */
  static final Duration FINISH = Duration.ofMinutes(6);

  /** The API's MicroTime has exactly six digits. */
  static final DateTimeFormatter MICRO_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final RestCalls calls;
  private final KubernetesSerialization json;
  private final Clock clock;
  private final AnswerStatuses statuses;
  private final String instance;
  private final AtomicInteger underWay = new AtomicInteger();
  private final AtomicLong serial = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final Transport transport;
  private final Watchdog sweeper;
  private final ObjectOrder order = new ObjectOrder();
  /** By the fields of the event, the least recently seen first. Guarded by this. */
  private final Map<Map<String, Object>, Series> recent = new LinkedHashMap<>(16, 0.75f, true);

  private static final class Series {
    final Map<String, Object> fields;
    final String namespace;
    final String name;
    final Instant first;
    Instant last;
    Instant writtenAt;
    int count = 1;
    int written;

    Series(Map<String, Object> fields, String namespace, String name, Instant now) {
      this.fields = fields;
      this.namespace = namespace;
      this.name = name;
      this.first = now;
      this.last = now;
      this.writtenAt = now;
    }
  }

  RestEvents(RestCalls calls, Transport transport, KubernetesSerialization json, Clock clock, String instance) {
    this.transport = transport;
    this.sweeper = transport.watchdog();
    this.calls = calls;
    this.json = json;
    this.statuses = new AnswerStatuses(json);
    this.clock = clock;
    this.instance = instance;
  }

  @Override
  public void event(PodInfo regarding, @Nullable PodInfo related, EventNote note) {
    Map<String, Object> event = about(reference(regarding), note);
    if (related != null) {
      event.put("related", reference(related));
    }
    send(event, regarding.name(), regarding.namespace());
  }

  @Override
  public void event(ObjectRef<?> regarding, EventNote note) {
    // Events of objects without a namespace are in the default one.
    String namespace = regarding.namespace().isEmpty() ? "default" : regarding.namespace();
    send(about(reference(regarding), note), regarding.name(), namespace);
  }

  private Map<String, Object> about(Map<String, Object> regarding, EventNote note) {
    Map<String, Object> event = new LinkedHashMap<>();
    event.put("apiVersion", "events.k8s.io/v1");
    event.put("kind", "Event");
    event.put("type", note.type().toString());
    event.put("reason", word(note.reason()));
    event.put("action", word(note.action().isEmpty() ? note.reason() : note.action())); // the API requires one
    event.put("note", note.note());
    event.put("regarding", regarding);
    event.put("reportingController", note.reportingController());
    event.put("reportingInstance", word(note.reportingController() + "-" + instance));
    return event;
  }

  private static String word(String text) {
    return text.length() > MAX_WORD ? text.substring(0, MAX_WORD) : text;
  }

  private synchronized void send(Map<String, Object> fields, String name, String namespace) {
    Instant now = clock.instant();
    Series series = recent.get(fields);
    if (series != null) {
      series.count++;
      series.last = now;
      if (series.written < 2) {
        write(series);
      }
      return;
    }
    if (recent.isEmpty()) {
      sweeper.restart(FINISH, this::sweep);
    } else if (recent.size() >= MAX_SERIES) {
      write(Objects.requireNonNull(recent.remove(recent.keySet().iterator().next())));
    }
    String unique = name + "." + Long.toHexString(now.toEpochMilli()) + "." + serial.incrementAndGet();
    // As client-go does for a name that the API server would refuse.
    series = new Series(fields, namespace, unique.length() > MAX_NAME ? UUID.randomUUID().toString() : unique, now);
    recent.put(fields, series);
    write(series);
  }

  private synchronized void sweep() {
    Instant now = clock.instant();
    for (Series series : List.copyOf(recent.values())) {
      if (!series.last.plus(FINISH).isAfter(now)) {
        recent.remove(series.fields);
        write(series);
      } else if (!series.writtenAt.plus(REFRESH).isAfter(now)) {
        write(series);
      }
    }
    if (!recent.isEmpty()) {
      sweeper.restart(FINISH, this::sweep);
    }
  }

  void close() {
    sweeper.stop();
  }

  /** Writes the occurrences that have not been written. A series whose event has expired or was dropped is created again. */
  private void write(Series series) {
    if (series.written == series.count) {
      return;
    }
    if (underWay.incrementAndGet() > MOST_UNDER_WAY) {
      underWay.decrementAndGet();
      drop("too many events at once");
      return;
    }
    series.written = series.count;
    series.writtenAt = series.last;
    Map<String, Object> change = series.count == 1
        ? Map.of()
        : Map.of("series", Map.of("count", series.count, "lastObservedTime", MICRO_TIME.format(series.last)));
    order.after(series.name, () -> change.isEmpty() ? create(series, change) : patch(series, change)).thenAccept(answer -> {
      underWay.decrementAndGet();
      if (!answer.isSuccess()) {
        drop(statuses.message(answer));
      }
    });
  }

  private CompletionStage<Answer> create(Series series, Map<String, Object> change) {
    Map<String, Object> event = new LinkedHashMap<>(series.fields);
    event.put("metadata", Map.of("name", series.name, "namespace", series.namespace));
    event.put("eventTime", MICRO_TIME.format(series.first));
    event.putAll(change);
    return calls.call("POST", collection(series), "application/json", json.asJson(event));
  }

  private CompletionStage<Answer> patch(Series series, Map<String, Object> change) {
    String path = collection(series) + "/" + KindResources.encode(series.name);
    return calls.call("PATCH", path, "application/merge-patch+json", json.asJson(change))
        .thenCompose(answer -> answer.code() == 404 ? create(series, change) : CompletableFuture.completedFuture(answer));
  }

  private static String collection(Series series) {
    return "/apis/events.k8s.io/v1/namespaces/" + series.namespace + "/events";
  }

  private void drop(String why) {
    transport.listener().eventDropped();
    long count = dropped.incrementAndGet();
    if (Long.toString(count).matches("10*")) { // at 1, 10, 100 ...: often enough to be seen, too seldom to flood
      LOG.warn("{} events dropped so far, the last because: {}", count, why);
    }
  }

  private static Map<String, Object> reference(ObjectRef<?> object) {
    Map<String, Object> reference = new LinkedHashMap<>();
    reference.put("apiVersion", object.kind().apiVersion());
    reference.put("kind", object.kind().kind());
    if (!object.namespace().isEmpty()) {
      reference.put("namespace", object.namespace());
    }
    reference.put("name", object.name());
    if (!object.uid().isEmpty()) {
      reference.put("uid", object.uid());
    }
    return reference;
  }

  private static Map<String, Object> reference(PodInfo pod) {
    Map<String, Object> reference = new LinkedHashMap<>();
    reference.put("apiVersion", "v1");
    reference.put("kind", "Pod");
    reference.put("namespace", pod.namespace());
    reference.put("name", pod.name());
    reference.put("uid", pod.uid());
    return reference;
  }
}
