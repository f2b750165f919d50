package io.berth.testserver;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.EventSink;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.mockwebserver.http.Response;
import io.fabric8.mockwebserver.http.WebSocket;
import io.fabric8.mockwebserver.http.WebSocketListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The objects of one kind as JSON, with all their changes since the first request, like an API server's watch cache. A watch can then begin
 * at the version of any list. For the server's thread.
 */
final class Feed<T extends HasMetadata> implements EventSink<T> {
  private static final int NORMAL_CLOSURE = 1000;

  private final Function<T, ObjectNode> toJson;
  private final ServerThreads threads;
  private final NavigableMap<String, ObjectNode> objects = new TreeMap<>();
  private final List<Change> history = new ArrayList<>();
  private final List<Watch> watches = new ArrayList<>();
  private long version;
  /** The version of the first list; the history has the changes after it. */
  private long first = Long.MAX_VALUE;

  private record Change(long version, String key, @Nullable ObjectNode before, ObjectNode after, boolean deleted) {}

  /** A page of a list, with the token for the next page, which is empty on the last one. */
  record Page(long version, List<ObjectNode> items, String next) {}

  /** The version of a list, and the key at which its next page begins. */
  private record Position(long version, String key) {
    static Position of(String token) {
      String[] parts = token.split("/", 2);
      if (parts.length != 2 || !parts[0].matches("\\d{1,18}")) {
        throw ApiException.badRequest("invalid continue token: " + token);
      }
      return new Position(Long.parseLong(parts[0]), parts[1]);
    }

    String token() {
      return version + "/" + key;
    }
  }

  Feed(long clusterVersion, Function<T, ObjectNode> toJson, ServerThreads threads) {
    this.version = clusterVersion;
    this.toJson = toJson;
    this.threads = threads;
  }

  /**
   * Returns one page of a list. All pages show the objects as they were at the first one.
   *
   * @param limit 0 for all objects
   * @param token empty for the first page
   */
  Page list(Selection selection, long limit, String token) {
    Position from = token.isEmpty() ? new Position(version, "") : Position.of(token);
    if (from.version < first) {
      throw new ApiException(410, "Expired", "the continue token is too old; start a new list without it");
    }
    List<ObjectNode> items = new ArrayList<>();
    for (Map.Entry<String, ObjectNode> object : objectsAt(from.version).tailMap(from.key).entrySet()) {
      if (selection.contains(object.getValue())) {
        if (limit > 0 && items.size() == limit) {
          return new Page(from.version, items, new Position(from.version, object.getKey()).token());
        }
        items.add(object.getValue());
      }
    }
    return new Page(from.version, items, "");
  }

  private NavigableMap<String, ObjectNode> objectsAt(long earlier) {
    if (earlier >= version) {
      return objects;
    }
    NavigableMap<String, ObjectNode> then = new TreeMap<>(objects);
    history.reversed().stream().takeWhile(change -> change.version > earlier)
        .forEachOrdered(change -> then.compute(change.key, (_, _) -> change.before));
    return then;
  }

  /**
   * Returns the server's side of a watch.
   *
   * @param from the version after which it begins; with 0, it begins with the present objects
   * @param lifetime zero for no limit
   */
  WebSocketListener watch(Selection selection, long from, Duration lifetime) {
    return new WebSocketListener() {
      @Override
      public void onOpen(WebSocket socket, Response response) {
        threads.main().execute(() -> open(new Watch(socket, selection, threads.sender()), from, lifetime));
      }

      @Override
      public void onClosed(WebSocket socket, int code, String reason) {
        threads.main().execute(() -> watches.removeIf(watch -> watch.socket.equals(socket)));
      }
    };
  }

  private void open(Watch watch, long from, Duration lifetime) {
    if (from == 0) {
      list(watch.selection, 0, "").items.forEach(object -> watch.send("ADDED", object));
    } else if (from < first) {
      watch.send("ERROR", new ApiException(410, "Expired", "too old resource version: " + from + " (" + first + ")").status());
      end(watch);
      return;
    } else {
      history.stream().filter(change -> change.version > from).forEach(watch::offer);
    }
    watches.add(watch);
    if (!lifetime.isZero()) {
      var _ = threads.main().schedule(() -> end(watch), lifetime.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private void end(Watch watch) {
    watches.remove(watch);
    watch.sender.execute(() -> watch.socket.close(NORMAL_CLOSURE, ""));
  }

  @Override
  public void added(T object) {
    apply(object, false);
  }

  @Override
  public void updated(T oldObject, T newObject) {
    apply(newObject, false);
  }

  @Override
  public void deleted(T last, boolean finalStateUnknown) {
    apply(last, true);
  }

  private void apply(T object, boolean deleted) {
    String key = requireNonNullElse(object.getMetadata().getNamespace(), "") + "/" + object.getMetadata().getName();
    ObjectNode after = toJson.apply(object);
    version = Math.max(version, Long.parseLong(object.getMetadata().getResourceVersion()));
    var change = new Change(version, key, deleted ? objects.remove(key) : objects.put(key, after), after, deleted);
    history.add(change);
    watches.forEach(watch -> watch.offer(change));
  }

  @Override
  public void synced() {
    first = version;
    history.clear();
  }

  @Override
  public void stopped(@Nullable Throwable cause) {
    List.copyOf(watches).forEach(this::end);
  }

  private record Watch(WebSocket socket, Selection selection, Executor sender) {
    /** An object that enters the selection is added for this watch, and one that leaves it is deleted in its previous state. */
    void offer(Change change) {
      boolean was = change.before != null && selection.contains(change.before);
      boolean is = !change.deleted && selection.contains(change.after);
      if (is) {
        send(was ? "MODIFIED" : "ADDED", change.after);
      } else if (was) {
        ObjectNode last = (change.deleted ? change.after : Objects.requireNonNull(change.before)).deepCopy();
        ((ObjectNode) last.get("metadata")).set("resourceVersion", change.after.at("/metadata/resourceVersion"));
        send("DELETED", last);
      }
    }

    void send(String type, ObjectNode object) {
      String event = object.objectNode().put("type", type).set("object", object).toString();
      sender.execute(() -> socket.send(event));
    }
  }
}
