package io.berth.services.internal.base;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of a declaration of a gang or queue that does not have the effect that its author expects: once, in the log and by an event. */
public final class GroupWarnings {
  /** The reason of the events, by which a simulation finds them. */
  public static final String REASON = "GangSettingIgnored";

  private static final Logger LOG = LoggerFactory.getLogger(GroupWarnings.class);
  private static final int REMEMBERED = 10_000;
  private static final int MOST_FOR_AN_OBJECT = 20;

  private final Handle handle;
  private final FitCheckLink fitCheck;
  /** The messages so far, with the most recently needed last. */
  private final Set<String> reported = new LinkedHashSet<>();
  private final Map<String, Integer> counts = BoundedMaps.keepingLast(REMEMBERED);

  /** Creates the warnings of one plugin. */
  public GroupWarnings(Handle handle) {
    this.handle = handle;
    this.fitCheck = FitCheckLink.of(handle);
  }

  /** Warns of an object, unless the scheduler is a standby or has done so before. A fit check puts it into its answer. */
  public void warn(ObjectRef<?> object, String problem) {
    String message = object.kind().kind() + " " + object.key() + ": " + problem;
    if (!handle.planning().isRunning()) {
      fitCheck.doubt("the gang of " + message);
      return;
    }
    warnOnce(object, REASON, message);
  }

  /** Logs the message and records it as an event with this reason, unless that has been done before, or too often for the object. */
  public void warnOnce(ObjectRef<?> object, String reason, String text) {
    String message = ControlCharacters.forCondition(text);
    if (!reported.remove(message)) {
      int count = counts.merge(object.kind().kind() + " " + object.key() + " " + object.uid(), 1,
          (earlier, one) -> Math.min(earlier + one, MOST_FOR_AN_OBJECT + 1));
      if (count > MOST_FOR_AN_OBJECT) {
        return;
      }
      String line = count < MOST_FOR_AN_OBJECT ? message : message + " (further warnings about this object are left out)";
      LOG.warn("{}", line);
      handle.eventRecorder().event(object, EventNote.warning(reason, "Scheduling", line, handle.profileName()));
    }
    reported.add(message);
    if (reported.size() > REMEMBERED) {
      reported.remove(reported.iterator().next());
    }
  }

  /** Returns the pod's controller, so that the pods of a workload cause one warning; or else the pod. */
  public static ObjectRef<?> subjectOf(PodInfo pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
    return owner == null || owner.getApiVersion() == null || owner.getKind() == null
        ? ObjectRef.of(ResourceKind.PODS, pod.pod())
        : new ObjectRef<>(
            ResourceKind.metadataOf(owner.getApiVersion(), owner.getKind()), pod.namespace(), owner.getName(),
            requireNonNullElse(owner.getUid(), ""));
  }
}
