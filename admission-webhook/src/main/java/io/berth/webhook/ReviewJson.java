package io.berth.webhook;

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
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionRequest;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionResponse;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionReview;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads and writes fabric8's {@link AdmissionReview}. Only the fields that the decision needs are bound; the rest, which is most of a
 * review, is skipped. Thread-safe.
 */
final class ReviewJson {
  /** The bound fields whose keys are data. */
  private static final List<String> MAPS = List.of("labels", "annotations", "requests", "overhead", "allocatedResources");

  /** Bounds the digits and the exponent, and with them the cost of exact arithmetic. */
  private static final Pattern AMOUNT =
      Pattern.compile("\\+?(\\d{1,40}(\\.\\d{0,40})?|\\.\\d{1,40})([KMGTPE]i|[numkMGTPE]|[eE][-+]?\\d\\d?)?");
  private static final int PLAIN_DIGITS = 18;

  private static final BeanReader<ResourceRequirements> REQUIREMENTS = new BeanReader<>(ResourceRequirements::new)
      .member("requests", ReviewJson::cpuAndMemory, ResourceRequirements::setRequests);
  private static final BeanReader<Container> CONTAINER = new BeanReader<>(Container::new)
      .string("name", Container::setName)
      .string("restartPolicy", Container::setRestartPolicy)
      .object("resources", REQUIREMENTS, Container::setResources);
  private static final BeanReader<ContainerStatus> CONTAINER_STATUS = new BeanReader<>(ContainerStatus::new)
      .string("name", ContainerStatus::setName)
      .object("resources", REQUIREMENTS, ContainerStatus::setResources)
      .member("allocatedResources", ReviewJson::cpuAndMemory, ContainerStatus::setAllocatedResources);
  private static final BeanReader<PodCondition> CONDITION = new BeanReader<>(PodCondition::new)
      .string("type", PodCondition::setType)
      .string("status", PodCondition::setStatus)
      .string("reason", PodCondition::setReason);
  private static final BeanReader<ObjectMeta> METADATA = new BeanReader<>(ObjectMeta::new)
      .string("namespace", ObjectMeta::setNamespace)
      .string("name", ObjectMeta::setName)
      .string("uid", ObjectMeta::setUid)
      .string("resourceVersion", ObjectMeta::setResourceVersion)
      .member("labels", ReviewJson::strings, ObjectMeta::setLabels)
      .member("annotations", ReviewJson::strings, ObjectMeta::setAnnotations);
  private static final BeanReader<PodSpec> SPEC = new BeanReader<>(PodSpec::new)
      .string("schedulerName", PodSpec::setSchedulerName)
      .string("nodeName", PodSpec::setNodeName)
      .string("priorityClassName", PodSpec::setPriorityClassName)
      .list("containers", CONTAINER, PodSpec::setContainers)
      .list("initContainers", CONTAINER, PodSpec::setInitContainers)
      .object("resources", REQUIREMENTS, PodSpec::setResources)
      .member("overhead", ReviewJson::cpuAndMemory, PodSpec::setOverhead);
  private static final BeanReader<PodStatus> STATUS = new BeanReader<>(PodStatus::new)
      .string("phase", PodStatus::setPhase)
      .list("conditions", CONDITION, PodStatus::setConditions)
      .list("containerStatuses", CONTAINER_STATUS, PodStatus::setContainerStatuses)
      .list("initContainerStatuses", CONTAINER_STATUS, PodStatus::setInitContainerStatuses)
      .object("resources", REQUIREMENTS, PodStatus::setResources)
      .member("allocatedResources", ReviewJson::cpuAndMemory, PodStatus::setAllocatedResources);
  private static final BeanReader<Pod> POD = new BeanReader<>(Pod::new)
      .string("kind", Pod::setKind)
      .object("metadata", METADATA, Pod::setMetadata)
      .object("spec", SPEC, Pod::setSpec)
      .object("status", STATUS, Pod::setStatus);
  private static final BeanReader<GroupVersionResource> RESOURCE = new BeanReader<>(GroupVersionResource::new)
      .string("group", GroupVersionResource::setGroup)
      .string("resource", GroupVersionResource::setResource);
  private static final BeanReader<AdmissionReview> WITHOUT_PODS = review(request());
  private static final BeanReader<AdmissionReview> WITH_PODS =
      review(request().object("object", POD, AdmissionRequest::setObject).object("oldObject", POD, AdmissionRequest::setOldObject));

  private final JsonFactory factory = new JsonFactory();
  private final JsonPruner pruner = new JsonPruner(WITH_PODS.names(), MAPS);

  private static BeanReader<AdmissionRequest> request() {
    return new BeanReader<>(AdmissionRequest::new)
        .string("uid", AdmissionRequest::setUid)
        .object("resource", RESOURCE, AdmissionRequest::setResource)
        .string("subResource", AdmissionRequest::setSubResource)
        .string("namespace", AdmissionRequest::setNamespace)
        .string("operation", AdmissionRequest::setOperation)
        .member("dryRun", JsonParser::getBooleanValue, AdmissionRequest::setDryRun);
  }

  private static BeanReader<AdmissionReview> review(BeanReader<AdmissionRequest> request) {
    return new BeanReader<>(AdmissionReview::new)
        .string("apiVersion", AdmissionReview::setApiVersion)
        .string("kind", AdmissionReview::setKind)
        .object("request", request, AdmissionReview::setRequest);
  }

  /** Reads a review whose objects are pods. Throws {@link JacksonException} on any other input. */
  AdmissionReview read(byte[] body) {
    return parse(pruner.prune(body), WITH_PODS);
  }

  /** Reads a review and leaves out its objects. Throws {@link JacksonException} on any other input. */
  AdmissionReview readEnvelope(byte[] body) {
    return parse(body, WITHOUT_PODS);
  }

  private AdmissionReview parse(byte[] json, BeanReader<AdmissionReview> reader) {
    try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), json)) {
      parser.nextToken();
      AdmissionReview review = reader.read(parser);
      if (parser.nextToken() != null) {
        throw new StreamReadException(parser, "more text follows the review");
      }
      return review;
    }
  }

  private static Map<String, String> strings(JsonParser parser) {
    BeanReader.expect(parser, JsonToken.START_OBJECT, "an object");
    Map<String, String> strings = new HashMap<>();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      parser.nextToken();
      strings.put(name, BeanReader.readString(parser));
    }
    return strings;
  }

  /** Reads the resizable part of a resource list. Resource names are interned for good, so a caller must not be able to add any. */
  private static Map<String, Quantity> cpuAndMemory(JsonParser parser) {
    BeanReader.expect(parser, JsonToken.START_OBJECT, "an object");
    Map<String, Quantity> list = new HashMap<>(4);
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      parser.nextToken();
      if (!name.equals("cpu") && !name.equals("memory")) {
        parser.skipChildren();
      } else if (isAmount(parser.getString())) {
        list.put(name, new Quantity(parser.getString(), ""));
      } else {
        throw new StreamReadException(parser, name + " is negative, too large or not a quantity such as 500m or 2Gi");
      }
    }
    return list;
  }

  /** The usual forms need no regular expression. */
  private static boolean isAmount(String text) {
    int digits = text.length() - (text.endsWith("Mi") || text.endsWith("Gi") ? 2 : text.endsWith("m") ? 1 : 0);
    boolean plain = digits > 0 && digits <= PLAIN_DIGITS;
    for (int i = 0; plain && i < digits; i++) {
      plain = text.charAt(i) >= '0' && text.charAt(i) <= '9';
    }
    return plain || AMOUNT.matcher(text).matches();
  }

  String write(AdmissionResponse response) {
    var text = new StringWriter();
    try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), text)) {
      out.writeStartObject().writeStringProperty("apiVersion", "admission.k8s.io/v1").writeStringProperty("kind", "AdmissionReview");
      out.writeObjectPropertyStart("response").writeBooleanProperty("allowed", response.getAllowed());
      Status status = response.getStatus();
      if (status != null) {
        out.writeObjectPropertyStart("status").writeStringProperty("apiVersion", "v1").writeStringProperty("kind", "Status")
            .writeNumberProperty("code", status.getCode()).writeStringProperty("message", status.getMessage())
            .writeStringProperty("reason", status.getReason()).writeStringProperty("status", status.getStatus()).writeEndObject();
      }
      out.writeStringProperty("uid", response.getUid());
      if (!response.getWarnings().isEmpty()) {
        out.writeArrayPropertyStart("warnings");
        response.getWarnings().forEach(out::writeString);
        out.writeEndArray();
      }
      out.writeEndObject().writeEndObject();
    }
    return text.toString();
  }
}
