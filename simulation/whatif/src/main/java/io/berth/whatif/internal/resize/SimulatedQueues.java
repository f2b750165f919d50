package io.berth.whatif.internal.resize;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueListener;
import io.berth.resize.queues.internal.AccountingAccess;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.timeline.Card;
import io.berth.whatif.internal.timeline.Changes;
import io.berth.whatif.internal.timeline.Note;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The queues of a simulated cluster, counted from watches as the webhook counts them. Writes a note whenever a queue has changed. */
final class SimulatedQueues implements QueueListener {
  private final VirtualTime time;
  private final EffectiveRequests rule;
  private final Set<String> changed = new TreeSet<>();
  private final Map<String, Note> lastNotes = new HashMap<>();
  private final List<Consumer<String>> podListeners = new ArrayList<>();
  private final QueueAccounting accounting = new QueueAccounting(this);
  private @Nullable Consumer<Note> notes;
  private Map<String, QueueShare> shares = Map.of();
  private boolean specsChanged;

  SimulatedQueues(VirtualTime time, EffectiveRequests rule) {
    this.time = time;
    this.rule = rule;
    AccountingAccess.get().selectDevicesWith(accounting, new CelSelectors());
  }

  void record(Consumer<Note> sink) {
    notes = sink;
  }

  QueueAccounting accounting() {
    return accounting;
  }

  QueueReport report() {
    return new QueueReport(accounting.tree(), null, shares);
  }

  void divided(Map<String, QueueShare> result) {
    shares = result;
    result.keySet().forEach(queue -> usageChanged(queue, false));
  }

  <T extends HasMetadata> void watch(InMemoryCluster cluster, ResourceKind<T> kind) {
    Consumer<T> put = object -> accounting.put(object, rule);
    cluster.watch(kind, new Changes<T>(put, (before, after) -> put.accept(after), accounting::remove));
  }

  void onPodChanged(Consumer<String> listener) {
    podListeners.add(listener);
  }

  @Override
  public void podChanged(String pod) {
    podListeners.forEach(listener -> listener.accept(pod));
  }

  @Override
  public void specChanged(String queue) {
    specsChanged = true;
    usageChanged(queue, false);
  }

  @Override
  public void usageChanged(String queue, boolean released) {
    if (notes != null && changed.add(queue) && changed.size() == 1) {
      Consumer<Note> sink = notes;
      time.whenIdle(() -> flush(sink)); // a burst of pods gives one note for each queue
    }
  }

  private void flush(Consumer<Note> sink) {
    if (specsChanged) {
      changed.addAll(lastNotes.keySet()); // other queues may have gained or lost an ancestor
    }
    QueueReport report = report();
    for (String name : changed) {
      QueueInfo queue = accounting.tree().queue(name);
      if (queue != null) {
        Note note = report.note(queue);
        if (!note.equals(lastNotes.put(name, note))) {
          sink.accept(note);
        }
      } else if (lastNotes.remove(name) != null) {
        Card card = Card.of(name, "deleted", List.of());
        sink.accept(Note.of(QueueReport.TOPIC, "queueDeleted", "queue " + name + " is deleted").showing(card));
      }
    }
    changed.clear();
    specsChanged = false;
  }
}
