package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.kai;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ClusterEvents.Watch;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.profile.DefaultProfile;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.scheduling.v1alpha3.CompositePodGroupSpec;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupSpec;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Holds the manual's table of fields against the formats, and against the scheduler's warnings. */
class GangFieldsTest {
  private static final Pattern NAME = Pattern.compile("`([^`]+)`");
  /** Values that ask for something, where "1" is none. */
  private static final Map<String, Object> SAMPLES = Map.of("resourceClaims", List.of(Map.of("name", "gpu", "resourceClaimName", "gpu")),
      "markUnschedulable", false, "schedulingBackoff", 1, "networkTopology", Map.of("mode", "soft"));

  @SuppressWarnings("ImmutableEnumChecker") // the lists are unmodifiable
  enum Format {
    KUBERNETES("Kubernetes", PodGroup.class,
        Stream.of(PodGroupSpec.class, CompositePodGroupSpec.class).flatMap(spec -> Stream.of(spec.getDeclaredFields()))
            .map(field -> field.getName()).filter(name -> !name.equals("additionalProperties")).toArray(String[]::new)),
    /** From KAI-Scheduler 0.17: podgroup_types.go, and the constants of the pod-grouper. */
    KAI("KAI", KaiPodGroup.class, "minMember", "minSubGroup", "queue", "priorityClassName", "preemptibility", "topologyConstraint",
        "subGroups",
        "markUnschedulable", "schedulingBackoff", "preemptionDelay", "stalenessGracePeriod", "kai.scheduler/batch-min-member",
        "kai.scheduler/preemption-delay", "kai.scheduler/staleness-grace-period", "kai.scheduler/topology",
        "kai.scheduler/topology-required-placement", "kai.scheduler/topology-preferred-placement", "kai.scheduler/segment-size",
        "kai.scheduler/segment-topology-required-placement", "kai.scheduler/segment-topology-preferred-placement",
        "kai.scheduler/skip-podgrouper", "kai.scheduler/top-owner-metadata"),
    /** From Volcano 1.14: the types and labels of scheduling/v1beta1 and topology/v1alpha1, for pods and groups. */
    VOLCANO("Volcano", SpecObject.VolcanoPodGroup.class, "minMember", "minTaskMember", "queue", "priorityClassName", "minResources",
        "networkTopology", "subGroupPolicy", "volcano.sh/sla-waiting-time", "scheduling.volcano.sh/group-name",
        "scheduling.volcano.sh/group-min-member", "scheduling.volcano.sh/group-min-resources", "scheduling.volcano.sh/queue-name",
        "scheduling.volcano.sh/queue-allocation-gate", "volcano.sh/preemptable", "volcano.sh/cooldown-time", "volcano.sh/revocable-zone",
        "volcano.sh/jdb-min-available", "volcano.sh/jdb-max-unavailable", "volcano.sh/numa-topology-policy", "volcano.sh/topology-decision",
        "volcano.sh/qos-level", "volcano.sh/network-topology-mode", "volcano.sh/network-topology-highest-tier"),
    /** From scheduler-plugins 0.34. */
    SCHEDULER_PLUGINS("scheduler-plugins", SpecObject.SchedulerPluginsPodGroup.class, "minMember", "minResources",
        "scheduleTimeoutSeconds");

    final String heading;
    final Class<? extends HasMetadata> type;
    final List<String> fields;

    Format(String heading, Class<? extends HasMetadata> type, String... fields) {
      this.heading = heading;
      this.type = type;
      this.fields = List.of(fields);
    }

    /** Returns the names in those list items of the format's section that begin with this text. */
    List<String> listed(String start) throws IOException {
      String section = Files.readString(Path.of("../docs/reference/gangs.md")).split("\n### " + heading + "\n", -1)[1].split("\n#", -1)[0];
      return section.replace("\n  ", " ").lines().filter(line -> line.startsWith("- " + start))
          .flatMap(line -> NAME.matcher(line).results()).map(name -> name.group(1)).toList();
    }

    PodFixture member() {
      PodFixture pod = pod("member");
      return switch (this) {
        case KUBERNETES -> pod.podGroupName("g");
        case KAI -> pod.annotation(KaiPodGroup.ANNOTATION, "g");
        case VOLCANO -> pod.annotation("scheduling.k8s.io/group-name", "g");
        case SCHEDULER_PLUGINS -> pod.label("scheduling.x-k8s.io/pod-group", "g");
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void theManualListsEachField(Format format) throws IOException {
    List<String> listed = format.listed("");

    assertThat(format.fields).allMatch(
        field -> listed.stream().anyMatch(name -> name.endsWith("*") ? field.startsWith(name.replace("*", "")) : field.equals(name)));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void eachFieldThatIsListedAsWarnedOfGetsOneWarning(Format format) throws IOException {
    for (String listed : format.listed("Ignored with a warning")) {
      String name = listed.replace("*", "any");
      assertThat(warnings(format, name)).as(name).singleElement().asString().contains(name + " is ignored");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"VOLCANO", "SCHEDULER_PLUGINS"})
  void onlyAnUnknownFieldGetsAWarningOfItsSpelling(Format format) {
    assertThat(warnings(format, "minMembers")).singleElement().asString().contains("spec.minMembers is not known");
    assertThat(warnings(format, "minMember")).isEmpty();
  }

  /** Returns the warnings for a pod with this annotation, or whose group has this field. */
  private static List<String> warnings(Format format, String name) {
    Map<String, Object> spec = new HashMap<>(format == Format.KAI ? Map.of("queue", "q") : Map.of());
    PodFixture pod = format == Format.KAI && name.contains("/") ? pod("member") : format.member();
    if (name.contains("/")) {
      pod.annotation(name, "1");
    } else {
      spec.put(name, SAMPLES.getOrDefault(name, "1"));
    }
    HasMetadata group =
        new KubernetesSerialization().convertValue(Map.of("apiVersion", HasMetadata.getApiVersion(format.type), "kind", "PodGroup",
            "metadata", Map.of("namespace", "default", "name", "g"), "spec", spec), format.type);
    List<String> found = new ArrayList<>();
    kai(nodes(1)).inThisOrderOnly().gate(FeatureGates.GENERIC_WORKLOAD, true).using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory())
        .using(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory()).with(group).arrives(pod).after(SETTLE)
        .then(stage -> stage.cluster().events().stream().filter(event -> event.reason().equals(GroupWarnings.REASON))
            .forEach(event -> found.addAll(Collections.nCopies(event.count(), event.note()))))
        .run();
    return found;
  }

  @ParameterizedTest
  @EnumSource
  void aMissingDefinitionHoldsOnlyThePodsThatNameAGroup(Format format) {
    var time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.on(time);
    cluster.register(KaiQueue.KIND);
    cluster.register(SpecObject.KaiTopology.KIND);
    cluster.createAll(List.of(node("n").cpu("1").obj(), format.member().obj(), pod("single").obj()));
    var withoutPodGroups = new ClusterEvents() {
      @Override
      public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
        if (!kind.kind().equals("PodGroup")) {
          return cluster.watch(kind, sink);
        }
        time.executor().execute(() -> sink.interrupted(new WatchFailure(kind, WatchFailure.Reason.NOT_SERVED, "404")));
        return () -> {};
      }
    };
    Profile profile = DefaultProfile.builder(Profile.DEFAULT_SCHEDULER_NAME).enable(QueueCapacity.NAME, QueueCapacity.factory())
        .disable(PrioritySort.NAME)
        .enable(FairShare.NAME, FairShareSettings.kai()).enable(KaiPodGroups.NAME, KaiPodGroups.factory())
        .enable(VolcanoPodGroups.NAME, VolcanoPodGroups.factory())
        .enable(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory()).build();
    try (Scheduler scheduler =
        Scheduler.builder().cluster(cluster).watches(withoutPodGroups).singleThreaded(time, time.executor()).profile(profile)
            .featureGates(FeatureGates.defaults().with(FeatureGates.GENERIC_WORKLOAD, true)).build()) {
      scheduler.start();
      time.advance(SETTLE);

      assertThat(requireNonNull(cluster.pod("single")).getSpec().getNodeName()).isEqualTo("n");
      assertThat(scheduler.queue().waitOf("default/member").orElseThrow().isHeld()).isTrue();
      assertThat(scheduler.notReadyReason()).isEmpty();
    }
  }
}
