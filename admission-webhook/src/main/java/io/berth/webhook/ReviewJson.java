package io.berth.webhook;

import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.Nulls;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.GroupVersionResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionRequest;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionResponse;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionReview;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/**
 * Reads and writes fabric8's {@link AdmissionReview}. Only the fields that the decision needs are bound; the rest, which is most of a
 * review, is skipped. Thread-safe.
 */
final class ReviewJson {
  /** The bound fields whose keys are data. */
  private static final List<String> MAPS = List.of("labels", "annotations", "requests", "overhead", "allocatedResources");

  private final JsonPruner pruner = new JsonPruner(boundFields(), MAPS);
  private final ObjectReader withPods = mapper(RequestWithPods.class).readerFor(AdmissionReview.class);
  private final ObjectReader withoutPods = mapper(RequestWithoutPods.class).readerFor(AdmissionReview.class);
  private final ObjectWriter writer = JsonMapper.shared().writerFor(AdmissionReview.class);

  /** Reads a review whose objects are pods. Throws {@link JacksonException} on any other input. */
  @Nullable AdmissionReview read(byte[] body) {
    return withPods.readValue(pruner.prune(body));
  }

  /** Reads a review and leaves out its objects. Throws {@link JacksonException} on any other input. */
  @Nullable AdmissionReview readEnvelope(byte[] body) {
    return withoutPods.readValue(body);
  }

  String write(AdmissionResponse response) {
    var review = new AdmissionReview();
    review.setResponse(response);
    return writer.writeValueAsString(review);
  }

  private static List<String> boundFields() {
    return Stream.of(ReviewJson.class.getDeclaredClasses())
        .flatMap(mixIn -> Stream.of(mixIn.getAnnotationsByType(JsonIncludeProperties.class)))
        .flatMap(included -> Stream.of(included.value()))
        .toList();
  }

  private static JsonMapper mapper(Class<?> requestFields) {
    // Jackson would otherwise read the number 5 as the scheduler name "5", which is out of scope and so allowed.
    return JsonMapper.builder()
        .withCoercionConfig(LogicalType.Textual, text -> text
            .setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
            .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
        .changeDefaultNullHandling(nulls -> nulls.withContentNulls(Nulls.FAIL))
        .addMixIn(AdmissionReview.class, ReviewFields.class)
        .addMixIn(AdmissionRequest.class, requestFields)
        .addMixIn(GroupVersionResource.class, ResourceFields.class)
        .addMixIn(Pod.class, PodFields.class)
        .addMixIn(ObjectMeta.class, MetadataFields.class)
        .addMixIn(PodSpec.class, SpecFields.class)
        .addMixIn(Container.class, ContainerFields.class)
        .addMixIn(ResourceRequirements.class, RequirementsFields.class)
        .addMixIn(PodStatus.class, StatusFields.class)
        .addMixIn(ContainerStatus.class, ContainerStatusFields.class)
        .addMixIn(PodCondition.class, ConditionFields.class)
        .build();
  }

  @JsonIncludeProperties({"apiVersion", "kind", "request"})
  interface ReviewFields {}

  @JsonIncludeProperties({"uid", "resource", "subResource", "namespace", "operation", "dryRun"})
  interface RequestWithoutPods {}

  @JsonIncludeProperties({"uid", "resource", "subResource", "namespace", "operation", "dryRun", "object", "oldObject"})
  interface RequestWithPods {
    @JsonDeserialize(as = Pod.class)
    void setObject(Object pod);

    @JsonDeserialize(as = Pod.class)
    void setOldObject(Object pod);
  }

  @JsonIncludeProperties({"group", "resource"})
  interface ResourceFields {}

  @JsonIncludeProperties({"kind", "metadata", "spec", "status"})
  interface PodFields {}

  @JsonIncludeProperties({"namespace", "name", "uid", "resourceVersion", "labels", "annotations"})
  interface MetadataFields {}

  @JsonIncludeProperties({"schedulerName", "nodeName", "priorityClassName", "containers", "initContainers", "resources", "overhead"})
  interface SpecFields {
    @JsonDeserialize(using = CpuAndMemory.class)
    void setOverhead(Map<String, Quantity> list);
  }

  @JsonIncludeProperties({"name", "resources", "restartPolicy"})
  interface ContainerFields {}

  @JsonIncludeProperties("requests")
  interface RequirementsFields {
    @JsonDeserialize(using = CpuAndMemory.class)
    void setRequests(Map<String, Quantity> list);
  }

  @JsonIncludeProperties({"phase", "conditions", "containerStatuses", "initContainerStatuses", "resources", "allocatedResources"})
  interface StatusFields {
    @JsonDeserialize(using = CpuAndMemory.class)
    void setAllocatedResources(Map<String, Quantity> list);
  }

  @JsonIncludeProperties({"name", "resources", "allocatedResources"})
  interface ContainerStatusFields {
    @JsonDeserialize(using = CpuAndMemory.class)
    void setAllocatedResources(Map<String, Quantity> list);
  }

  @JsonIncludeProperties({"type", "status", "reason"})
  interface ConditionFields {}

  /** Reads the resizable part of a resource list. Resource names are interned for good, so a caller must not be able to add any. */
  static final class CpuAndMemory extends ValueDeserializer<Map<String, Quantity>> {
    /** Bounds the digits and the exponent, and with them the cost of exact arithmetic. */
    private static final Pattern AMOUNT =
        Pattern.compile("\\+?(\\d{1,40}(\\.\\d{0,40})?|\\.\\d{1,40})([KMGTPE]i|[numkMGTPE]|[eE][-+]?\\d\\d?)?");

    @Override
    public Map<String, Quantity> deserialize(JsonParser parser, DeserializationContext context) {
      if (!parser.isExpectedStartObjectToken()) {
        return context.reportInputMismatch(Map.class, "a resource list must be an object");
      }
      Map<String, Quantity> list = new HashMap<>(4);
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        parser.nextToken();
        if (!name.equals("cpu") && !name.equals("memory")) {
          parser.skipChildren();
        } else if (AMOUNT.matcher(parser.getString()).matches()) {
          list.put(name, new Quantity(parser.getString(), ""));
        } else {
          return context.reportInputMismatch(Quantity.class, "%s is negative, too large or not a quantity such as 500m or 2Gi", name);
        }
      }
      return list;
    }
  }
}
