package io.berth.conformance;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Plugin;
import io.berth.framework.Profile;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.profile.DefaultProfile;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Compares the statuses, scores and hints of the four volume plugins, each by itself, and plays timelines with volumes. */
final class VolumesSuite implements Suite {
  static final List<ResourceKind<?>> KINDS = List.of(
      ResourceKind.of(PersistentVolumeClaim.class), ResourceKind.of(PersistentVolume.class), ResourceKind.of(StorageClass.class),
      ResourceKind.of(CSINode.class), ResourceKind.of(CSIDriver.class), ResourceKind.of(CSIStorageCapacity.class),
      ResourceKind.of(VolumeAttachment.class));
  private static final Pattern ATTEMPTS = Pattern.compile("step (\\d+)\\.(cycles|pods\\..*\\.attempts)");

  private int withFewerAttempts;

  @Override
  public List<Mismatch> checkHeader(JsonNode header) {
    return HeaderCheck.of(header);
  }

  @Override
  public Verdict run(Case one) {
    if (one.input().has("steps")) {
      return runTimeline(one);
    }
    Profile.Builder profile = Profile.builder(Profile.DEFAULT_SCHEDULER_NAME);
    VolumePlugins.names().forEach(name -> profile.enable(name, DefaultProfile.factory(name, Map.of())));
    var bench = new PluginBench(profile.build());
    KINDS.forEach(kind -> put(bench, kind, one.input().path("storage").path(kind.kind())));
    CaseCluster cluster = CaseCluster.of(one.input());
    cluster.layOut(bench);
    PodInfo pod = cluster.incoming();
    var pass = new SoloPass(bench, pod);
    ObjectNode actual = KubeObjects.object();
    actual.set("preFilter", pass.preFilter());
    ObjectNode filter = actual.putObject("filter");
    ObjectNode score = actual.putObject("score");
    boolean scored = actual.at("/preFilter/VolumeBinding/code").asString().equals("Success");
    for (NodeInfo node : bench.snapshot().nodes()) {
      Map<String, Status> failed = pass.filter(node);
      failed.forEach((plugin, status) -> filter.withObject("/" + node.name()).set(plugin, Statuses.tree(status)));
      if (scored && !failed.containsKey(VolumePlugins.VOLUME_BINDING)) {
        score.put(node.name(), pass.score(bench.plugins(ScorePlugin.class).get(0), List.of(node))[0]);
      }
    }
    var wakes = actual.putArray("wakes");
    for (JsonNode change : one.input().path("changes")) {
      List<Told> event = List.of(event(change));
      wakes.add(KubeObjects.strings(bench.plugins(EnqueueExtensions.class).stream()
          .filter(plugin -> Hints.wakes(Hints.answers(plugin, pod, event))).map(Plugin::name).toList()));
    }
    return Verdict.of(JsonDiff.between(one.expected(), actual));
  }

  /**
   * Upstream notices by polling that a pod in PreBind was deleted. So the binding fails in some later step, and retries the waiting pods a
   * second time. Berth cancels it at once. From that deletion on, Berth may make fewer attempts, and nothing else may differ.
   */
  private Verdict runTimeline(Case one) {
    Verdict verdict = new TimelineSuite().run(one);
    int deletion = IntStream.range(1, one.input().path("steps").size()).filter(step -> deletesPodInPreBind(one, step)).findFirst()
        .orElse(Integer.MAX_VALUE);
    if (verdict instanceof Verdict.Failed failed && failed.mismatches().stream().allMatch(each -> isSavedAttemptFrom(deletion, each))) {
      withFewerAttempts++;
      return new Verdict.Passed();
    }
    return verdict;
  }

  /** The script deletes the pod, or upstream's preemption does. */
  private static boolean deletesPodInPreBind(Case one, int step) {
    JsonNode podsBefore = one.expected().path("steps").path(step - 1).path("pods");
    Stream<String> byScript = one.input().path("steps").path(step).path("changes").valueStream()
        .filter(change -> change.has("delete") && change.at("/of/kind").asString().equals("Pod"))
        .map(change -> "default/" + change.at("/of/name").asString());
    Stream<String> byPreemption = one.expected().path("steps").path(step).path("evicted").valueStream().map(JsonNode::asString);
    return Stream.concat(byScript, byPreemption).anyMatch(pod -> podsBefore.path(pod).has("binding"));
  }

  /** Returns whether Berth has only left out attempts that upstream makes in this step or a later one. */
  static boolean isSavedAttemptFrom(int step, Mismatch mismatch) {
    Matcher place = ATTEMPTS.matcher(mismatch.where());
    if (!place.matches() || Integer.parseInt(place.group(1)) < step
        || List.of(mismatch.actual(), mismatch.expected()).contains(Mismatch.ABSENT)) {
      return false;
    }
    if (place.group(2).equals("cycles")) {
      return isSubsequence(JsonMapper.shared().readTree(mismatch.actual()), JsonMapper.shared().readTree(mismatch.expected()));
    }
    return Integer.parseInt(mismatch.actual()) < Integer.parseInt(mismatch.expected());
  }

  private static boolean isSubsequence(JsonNode part, JsonNode whole) {
    int matched = 0;
    for (JsonNode cycle : whole) {
      if (cycle.equals(part.path(matched))) {
        matched++;
      }
    }
    return matched == part.size();
  }

  @Override
  public List<String> remarks() {
    return withFewerAttempts == 0 ? List.of()
        : List.of(withFewerAttempts + " scripts reach the same decisions with fewer attempts, after a pod was deleted in PreBind");
  }

  private static <T extends HasMetadata> void put(PluginBench bench, ResourceKind<T> kind, JsonNode objects) {
    bench.put(kind, KubeObjects.readAll(objects, kind.type()));
  }

  private static Told event(JsonNode change) {
    ResourceKind<?> kind = KINDS.stream().filter(each -> each.kind().equals(change.path("kind").asString())).findFirst().orElseThrow();
    Object before = change.has("old") ? KubeObjects.read(change.path("old"), kind.type()) : null;
    Object after = change.has("new") ? KubeObjects.read(change.path("new"), kind.type()) : null;
    ActionType action = before == null ? ActionType.ADD : after == null ? ActionType.DELETE : ActionType.UPDATE;
    return new Told(ClusterEvent.of(kind.events(), action), before, after);
  }
}
