package io.berth.manifests.internal;

import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.StartError;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.KubernetesResource;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClassSpec;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one Kubernetes type, found by reflection when the type is first met. Far cheaper at start-up than a general object mapper,
 * which would look at every type that a pod could contain. Not thread-safe.
 */
final class Schema {

  /** What scheduling never reads and what makes dumps big. */
  private static final Map<String, Set<String>> NEVER_READ =
      Map.of(
          "ObjectMeta", Set.of("managedFields", "selfLink"),
          "ContainerStatus",
              Set.of("allocatedResourcesStatus", "containerID", "image", "imageID", "user", "volumeMounts"),
          "ContainerState", Set.of("running"),
          "ContainerStateTerminated", Set.of("containerID", "message", "reason", "signal"),
          "ContainerStateWaiting", Set.of("message"),
          "NodeStatus", Set.of("addresses", "config", "daemonEndpoints", "volumesAttached", "volumesInUse"));

  /** Fields that only the kubelet reads. Pods drop them; pod templates keep them, since changing one starts a rollout. */
  private static final Map<String, Set<String>> RUNTIME_ONLY =
      Map.of(
          "PodSpec", Set.of("dnsConfig", "hostAliases", "imagePullSecrets"),
          "Container", containerFields(),
          "EphemeralContainer", containerFields());

  /** Text that must be a time, in whichever type. */
  private static final Set<String> TIMES =
      Set.of(
          "allocationTimestamp",
          "completionTime",
          "creationTimestamp",
          "deletionTimestamp",
          "finishedAt",
          "lastHeartbeatTime",
          "lastProbeTime",
          "lastScheduleTime",
          "lastSuccessfulTime",
          "lastTransitionTime",
          "startTime",
          "startedAt",
          "timeAdded");

  private static Set<String> containerFields() {
    return Set.of(
        "args",
        "command",
        "env",
        "envFrom",
        "lifecycle",
        "livenessProbe",
        "readinessProbe",
        "securityContext",
        "startupProbe",
        "terminationMessagePath",
        "terminationMessagePolicy",
        "workingDir");
  }

  /** One field: its name, its place among the type's fields, what it holds, how it is set, and whether it must be there. */
  record Property(String name, int index, FieldType type, @Nullable Method setter, boolean required, boolean runtimeOnly) {
    /** Gives the field the value that it has in a new bean. */
    void reset(Object bean) {
      set(bean, type instanceof FieldType.ListOf ? new ArrayList<>() : type instanceof FieldType.MapOf ? new LinkedHashMap<>() : null);
    }

    void set(Object bean, @Nullable Object value) {
      if (value instanceof PodStatus status) {
        dropUnreadStates(status);
      }
      try {
        if (setter != null) {
          setter.invoke(bean, value);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(setter + " refuses " + value, e);
      }
    }
  }

  /** Keeps the reason for a wait, crashes, and the end of a finished pod's containers. An empty state would not count as unknown. */
  private static void dropUnreadStates(PodStatus status) {
    boolean isFinished = PodPhases.isFinished(status);
    for (var containers : List.of(status.getInitContainerStatuses(), status.getContainerStatuses(), status.getEphemeralContainerStatuses())) {
      for (ContainerStatus container : containers) {
        ContainerState state = container.getState();
        if (state != null && state.getWaiting() == null && !(isFinished && state.getTerminated() != null)
            && !StartError.hasCrashedAgain(container)) {
          container.setState(null);
        }
        if (container.getLastState() != null && container.getLastState().getTerminated() == null) {
          container.setLastState(null);
        }
      }
    }
  }

  private final Class<?> type;
  private final Constructor<?> constructor;
  private final Set<String> required;
  private final Map<String, Property> properties = new HashMap<>();

  Schema(Class<?> type) {
    this.type = type;
    required = RequiredFields.of(type);
    try {
      constructor = type.getConstructor();
      constructor.trySetAccessible(); // saves a check of the caller at each call
      Set<String> skipped = NEVER_READ.getOrDefault(type.getSimpleName(), Set.of());
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getName().equals("additionalProperties")) {
          addProperty(field, skipped);
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(type + " is no Kubernetes type", e);
    }
  }

  private void addProperty(Field field, Set<String> skipped) throws ReflectiveOperationException {
    String name = jsonName(field);
    FieldType holds = skipped.contains(name) ? FieldType.Skipped.SKIPPED : FieldType.of(field.getGenericType());
    if (holds == FieldType.Scalar.TEXT && TIMES.contains(name)) {
      holds = FieldType.Scalar.TIME;
    }
    Method setter = holds == FieldType.Skipped.SKIPPED ? null : type.getMethod(setterName(field.getName()), field.getType());
    if (setter != null) {
      setter.trySetAccessible();
    }
    boolean runtimeOnly = RUNTIME_ONLY.getOrDefault(type.getSimpleName(), Set.of()).contains(name);
    properties.put(name, new Property(name, properties.size(), holds, setter, required.contains(name), runtimeOnly));
  }

  /** Records the presence of a field that the model lacks and that makes the scheduler refuse devices. Returns whether it is one. */
  static boolean markUnsupported(Object bean, String name) {
    if (bean instanceof Counter counter && (name.equals("valueFrom") || name.equals("consumptionPolicy"))) {
      counter.setAdditionalProperty(name, Map.of());
      return true;
    }
    if (bean instanceof DeviceClassSpec spec && name.equals("extendedResourceRequest")) {
      spec.setAdditionalProperty(name, Map.of());
      return true;
    }
    return false;
  }

  /** The model's fields are called as in JSON, but for an underscore before what is a word of Java's. */
  static String jsonName(Field field) {
    return field.getName().startsWith("_") ? field.getName().substring(1) : field.getName();
  }

  private static String setterName(String field) {
    String bare = field.startsWith("_") ? field.substring(1) : field;
    return "set" + Character.toUpperCase(bare.charAt(0)) + bare.substring(1);
  }

  /** Whether it is one of the model's plain types. */
  static boolean isBean(Class<?> type) {
    return KubernetesResource.class.isAssignableFrom(type) && !type.isInterface() && !Modifier.isAbstract(type.getModifiers());
  }

  /** The field of that name; {@code null} when there is none. */
  @Nullable Property property(String name) {
    return properties.get(name);
  }

  /** The names of the fields that must be there. */
  Set<String> required() {
    return required;
  }

  Map<String, Property> properties() {
    return properties;
  }

  Object newBean() {
    try {
      return constructor.newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(type + " cannot be created", e);
    }
  }
}
