package io.berth.simulator.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.objects.internal.ModelJson;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the recorded fields against upstream's DRA types, which {@code scripts/protobuf-schema} lists. fabric8's model lacks some. */
class DeviceFieldsTest {
  private static final String BOOKKEEPING = "only the API server and its clients use it";
  private static final String FOR_PEOPLE = "no decision depends on it";

  /** The fields that a recording lacks in some or all places, with the reason. Record a field before the scheduler reads it. */
  private static final Map<String, String> LEFT_OUT = Map.ofEntries(
      entry("ObjectMeta.generateName", BOOKKEEPING),
      entry("ObjectMeta.selfLink", BOOKKEEPING),
      entry("ObjectMeta.managedFields", BOOKKEEPING),
      entry("ObjectMeta.generation", BOOKKEEPING),
      entry("ObjectMeta.resourceVersion", "the cluster of a replay counts its own versions"),
      entry("ObjectMeta.annotations", "the few that are read are recorded by their keys"),
      entry("ObjectMeta.finalizers", "it is recorded for claims, and not read of other kinds"),
      entry("OwnerReference.blockOwnerDeletion", "only the garbage collector reads it"),
      entry("AllocatedDeviceStatus.data", "only the driver reads it, and it may be secret"),
      entry("AllocatedDeviceStatus.networkData", FOR_PEOPLE),
      entry("Condition.message", "an error quotes it, but it is a driver's free text"),
      entry("Condition.lastTransitionTime", "the time limit of a binding counts from the allocation"),
      entry("Condition.observedGeneration", FOR_PEOPLE),
      entry("DeviceRequestAllocationResult.consumedCounters", "it belongs to DRASharedConsumableCapacity, whose slices are ignored"),
      entry("DeviceTaintRule.status", FOR_PEOPLE),
      entry("DeviceTaintSelector.all", "it excludes the other fields, and a selector without those selects all devices too"),
      entry("ResourceSliceSpec.partitionTypeAttribute", "the allocator does not read it, only reports on pools do"));

  private record Member(String message, String name, String type, boolean isList, boolean isMap) {
    @Override
    public String toString() {
      return message + "." + name;
    }
  }

  private final Map<String, List<Member>> messages = new HashMap<>();

  DeviceFieldsTest() throws IOException {
    try (InputStream in = requireNonNull(DeviceFieldsTest.class.getResourceAsStream("resource-v1.fields"))) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().skip(1).toList()) {
        List<String> words = List.of(line.split(" ", -1));
        messages.put(words.getFirst(), words.stream().skip(1).map(word -> word.split(":", -1))
            .map(parts -> new Member(words.getFirst(), parts[0], parts[2].replaceFirst("^\\W+", ""), parts[2].startsWith("[]"),
                parts[2].startsWith("{}")))
            .toList());
      }
    }
  }

  @Test
  void eachFieldOfUpstreamIsRecordedOrListedAsLeftOut() {
    Set<String> missing = new TreeSet<>();
    for (RecordedKind<?> kind : RecordedKind.DEVICES) {
      assertThat(messages).containsKey(kind.kind().kind());
      findMissing(kind.kind().kind(), kind.fields().copy(sample(kind.kind().kind()), Names.PLAIN), missing);
    }

    assertThat(missing).containsExactlyInAnyOrderElementsOf(LEFT_OUT.keySet());
  }

  @Test
  void anAnonymisedRecordingHasNoTextOfAnyField() {
    assertThat(RecordedKind.DEVICES).allSatisfy(kind -> assertThat(kind.fields().copy(sample(kind.kind().kind()), new Anonymiser()))
        .asString().contains("name=").doesNotContain(Personal.WORD));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFieldsThatMakeTheSchedulerRefuseDevicesAreReadBack(boolean anonymise) throws Exception {
    ResourceSlice slice = ModelJson.shared().readValue("""
        {"metadata": {"name": "s"}, "spec": {"skipNodeOperations": ["*"],
          "sharedCounters": [{"name": "card", "counters": {"a": {"value": "1", "consumptionPolicy": {}}}}],
          "devices": [{"name": "d", "consumesCounters": [{"counterSet": "card", "counters": {"a": {"valueFrom": {}}}}]}]}}""",
        ResourceSlice.class);
    DeviceClass deviceClass =
        ModelJson.shared().readValue("{\"metadata\": {\"name\": \"c\"}, \"spec\": {\"extendedResourceRequest\": {}}}", DeviceClass.class);

    List<HasMetadata> read =
        Recorded.of(anonymise, cluster -> cluster.createAll(List.of(slice, deviceClass)), (_, _) -> {}).read().initial();

    assertThat(ModelJson.shared().writeValueAsString(read))
        .contains("\"consumptionPolicy\":{}", "\"valueFrom\":{}", "\"extendedResourceRequest\":{}", "\"skipNodeOperations\":[\"*\"]");
  }

  /** Returns the fields of a message as JSON has them, in which a configuration is part of the enclosing object. */
  private List<Member> members(String type) {
    List<Member> members = new ArrayList<>();
    for (Member member : messages.getOrDefault(type, List.of())) {
      members.addAll(member.type.equals("DeviceConfiguration") ? members(member.type) : List.of(member));
    }
    return members;
  }

  /** Returns a value in which every field is set, and every text has the personal word. */
  private Object sample(String type) {
    if (!messages.containsKey(type)) {
      return switch (type) {
        case "bool" -> true;
        case "int64" -> 1;
        default -> Personal.WORD;
      };
    }
    Map<String, Object> object = new LinkedHashMap<>();
    for (Member member : members(type)) {
      Object value = sample(member.type);
      object.put(member.name, member.isList ? List.of(value) : member.isMap ? Map.of(Personal.WORD, value) : value);
    }
    return object;
  }

  private void findMissing(String type, @Nullable Object recorded, Set<String> missing) {
    for (Member member : members(type)) {
      Object value = RecordedKind.fieldsOf(recorded).get(member.name);
      if (member.isList && value instanceof List<?> list) {
        value = list.isEmpty() ? null : list.getFirst();
      } else if (member.isMap && value instanceof Map<?, ?> map) {
        value = map.get(Personal.WORD);
      }
      if (value == null) {
        missing.add(member.toString());
      } else {
        findMissing(member.type, value, missing);
      }
    }
  }
}
