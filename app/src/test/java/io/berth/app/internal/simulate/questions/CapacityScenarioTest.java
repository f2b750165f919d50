package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityScenarioTest {

  private static final String ONE_GPU = "requests: [{name: r, exactly: {deviceClassName: gpu}}]";

  private final Sample cluster = new Sample().node("n1", "a").node("n2", "b");
  @TempDir private Path folder;

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"Deployment, 0, 1, 8, Insufficient cpu", "StatefulSet, 3, 1, 5, Insufficient cpu", "Deployment, 3, 3, 0, Insufficient cpu",
    "ReplicaSet, 1, 0, 39, Too many pods"})
  void headroomNamesTheResourceThatEndsIt(String kind, int replicas, int cpu, int more, String limit) {
    assertThat(cluster.workload(kind, "web", "replicas: " + replicas, cpu, "").simulate("--headroom", "web").out())
        .startsWith("There is room for " + more + " more replicas of " + kind + " default/web.")
        .endsWith("Limit: 0/2 nodes are available: 2 " + limit + ".\n");
  }

  @Test
  void headroomRefusesATemplateWithANodeName() {
    assertThat(cluster.workload("Deployment", "web", "replicas: 1", 1, "nodeName: n1").simulate("--headroom", "web").err())
        .contains("its template sets nodeName", "select node n1 with a nodeSelector");
  }

  @Test
  void headroomNamesASchedulerThatIsNotSimulated() {
    cluster.pod("web", 1, "", "schedulerName: volcano");

    assertThat(cluster.simulate("--headroom", "web").err()).startsWith("error: --headroom web: it asks for the scheduler \"volcano\"");
    assertThat(cluster.simulate("--headroom", "web", "--scheduler-name", "volcano").out()).contains("for 7 more replicas");
  }

  @Test
  void headroomOfAnInferredControllerIsNotTiedToTheNodeOfItsPod() {
    assertThat(cluster.owned("ReplicaSet", "web-1", 1, "n1").simulate("--headroom", "web").out()).contains("for 7 more replicas");
  }

  @Test
  void nodesSeparatedByASpaceAreRefusedWithAPrintableHint() {
    assertThat(cluster.simulate("--drain", "n1", "n2\033").err()).contains("no file n2", "by commas").doesNotContain("\033");
  }

  @Test
  void headroomOfAFilePreemptsNothing() throws IOException {
    String file = new Sample().pod("urgent", 2, "", "priorityClassName: system-cluster-critical").writeTo(folder);

    assertThat(cluster.pod("low", 4, "", "nodeName: n1").simulate("--headroom", file, "-o", "yaml").out())
        .contains("replicas: 2\nnodes:\n  n2: 2\n");
  }

  @Tag("slow")
  @Test
  void headroomEndsAtAntiAffinityDevicesOrQuota() {
    cluster.devices(ONE_GPU).pod("gpu", 0, "", Sample.claiming()).pod("db", 0, "", Sample.affinity("podAntiAffinity", "db", ""))
        .add("{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: team}, spec: {hard: {pods: 3}}}")
        .pod("job", 0, "namespace: team", "");

    assertThat(cluster.simulate("--headroom", "db").out()).contains("for 1 more replica ", "anti-affinity");
    assertThat(cluster.simulate("--headroom", "gpu").out()).contains("for 1 more replica ", "cannot allocate all claims");
    assertThat(cluster.simulate("--headroom", "team/job").out()).contains("for 2 more replicas", "exceeded quota: q");
  }

  @Tag("slow")
  @Test
  void nodesNeededCountDaemonSetsAndStaticPods() {
    cluster.workload("DaemonSet", "agent", "", 1, "").owned("DaemonSet", "agent-1", 1, "n1").owned("DaemonSet", "agent-2", 1, "n2")
        .pod("proxy", 1, "annotations: {kubernetes.io/config.mirror: x}", "nodeName: n2")
        .workload("Deployment", "web", "replicas: 17", 1, "");

    assertThat(cluster.simulate("--nodes-needed", "n1").out()).isEqualTo("4 more nodes like n1 are needed for 12 pending pods.\n");
    assertThat(cluster.simulate("--nodes-needed", "n2").out()).isEqualTo("6 more nodes like n2 are needed for 12 pending pods.\n");
  }

  @Test
  void nodesNeededNamePodsThatFitOnNoNewNode() throws IOException {
    String cordoned = "unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]";
    String large = new Sample().node("large", "a", 8, cordoned).writeTo(folder);
    String change = new Sample().pod("huge", 9, "", "").workload("StatefulSet", "db", "replicas: 3", 5, "").writeTo(folder);

    assertThat(cluster.simulate("--nodes-needed", large).out()).startsWith("No node is needed");
    assertThat(cluster.simulate("--apply", change, "--nodes-needed", "n1").out()).startsWith("Nodes like n1 would take no pending pod.");
    assertThat(cluster.simulate("--apply", change, "--nodes-needed", large).out())
        .startsWith("3 more nodes like large are needed for 3 pending pods; further nodes would not help the other 1.")
        .contains("default/huge", "Insufficient cpu");
  }

  @Test
  void nodesNeededCountTheNewNodesInTheMessagesOfPendingPods() {
    cluster.pod("picky", 1, "", "nodeSelector: {disk: ssd}").workload("Deployment", "web", "replicas: 5", 4, "");

    assertThat(cluster.simulate("--nodes-needed", "n1").out()).contains("0/6 nodes are available").doesNotContain("0/2 nodes");
  }

  @Test
  void newNodesHaveTheDevicesOfTheirModel() {
    cluster.devices(ONE_GPU).workload("Deployment", "train", "replicas: 5", 0, Sample.claiming());

    assertThat(cluster.simulate("--nodes-needed", "n1").out()).isEqualTo("2 more nodes like n1 are needed for 3 pending pods.\n");
  }

  @Test
  void lostZoneSeparatesMovedPendingAndUnreplacedPods() {
    cluster.owned("ReplicaSet", "web-1", 2, "n1").owned("ReplicaSet", "web-2", 2, "n1").owned("ReplicaSet", "web-3", 2, "n2")
        .owned("StatefulSet", "db-0", 0, "n1").owned("DaemonSet", "agent-1", 0, "n1").pod("bare", 0, "", "nodeName: n1")
        .budget("web", "maxUnavailable: 0").pod("waiting", 9, "", "");

    assertThat(cluster.simulate("--lose-zone", "a").out())
        .startsWith("Without a (1 node): 1 pod moved, 1 pending, 2 not replaced.")
        .contains("waits for db-0 to terminate")
        .doesNotContain("waiting");
  }

  @Test
  void severalZonesAreLostTogether() {
    cluster.node("n3", "c").owned("ReplicaSet", "web-1", 2, "n1").owned("ReplicaSet", "web-2", 2, "n2");

    assertThat(cluster.simulate("--lose-zone", "a,b").out()).startsWith("Without a, b (2 nodes): 2 pods moved, 0 pending");
  }

  @Tag("slow")
  @Test
  void drainOrderLetsTheLargePodMoveFirst() {
    cluster.node("large", "a", 4, "").node("small", "a", 1, "").owned("ReplicaSet", "web-1", 1, "n1").owned("ReplicaSet", "db-1", 4, "n2");

    assertThat(cluster.simulate("--drain", "n1,node/n2").out()).startsWith("2 of 2 nodes can be drained, in this order: n2, n1.");
  }

  @Test
  void blockedDrainLeavesItsRoomToOtherNodes() {
    cluster.node("n3", "a").owned("ReplicaSet", "db-1", 1, "n1").owned("ReplicaSet", "api-1", 3, "n1").budget("db", "minAvailable: 1")
        .owned("ReplicaSet", "web-1", 2, "n2").owned("ReplicaSet", "web-2", 2, "n2").budget("web", "maxUnavailable: 1");

    assertThat(cluster.simulate("--drain", "n1,n2").out())
        .startsWith("1 of 2 nodes can be drained: n2.")
        .contains("node n1 cannot be drained: budget db allows no disruption")
        .doesNotContain("api-1");
  }

  @Test
  void nodeThatCannotBeDrainedTakesThePodsOfTheOthers() {
    cluster.owned("ReplicaSet", "web-1", 2, "n1").owned("ReplicaSet", "web-2", 2, "n2");

    assertThat(cluster.simulate("--drain", "n1,n2").out()).startsWith("1 of 2 nodes can be drained: n2.");
  }

  @Tag("slow")
  @Test
  void drainThatLosesAPodIsBlocked() {
    assertThat(cluster.pod("bare", 1, "", "nodeName: n1").simulate("--drain", "n1").out())
        .contains("0 of 1 node", "default/bare would be lost without a controller");
  }

  @Tag("slow")
  @Test
  void planAddsMovesToTheAnswerOfADrain() {
    cluster.node("n3", "a").owned("ReplicaSet", "db-1", 3, "n1")
        .owned("ReplicaSet", "web-1", 2, "n2").owned("ReplicaSet", "web-2", 2, "n3");

    assertThat(cluster.simulate("--drain", "n1").out()).startsWith("0 of 1 node can be drained.").contains("2 Insufficient cpu");
    assertThat(cluster.run("plan", "--empty", "n1").out())
        .startsWith("1 of 1 node can be emptied with 2 moves.")
        .contains("With kubectl drain instead, 0 of 1 node can be drained.");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --drain n9 | --drain n9: the input has no node of this name
      --drain , | --drain names no node
      --drain n1,,n2 | --drain has an empty node name
      --lose-zone = | --lose-zone has an empty zone or label name
      --lose-zone a,,b | --lose-zone has an empty zone or label name
      --lose-zone a,c | --lose-zone c: no node has this value
      --lose-zone c | the values are a, b
      --lose-zone rack=1 | select the nodes by another label
      --nodes-needed n9 | there is no such node
      --headroom web | it matches daemonset/default/web, pod/default/web
      --headroom ds/web | a DaemonSet has one pod on each node
      --headroom web --drain n1 | --headroom cannot be combined with --drain
      --drain n1 --until 1s | --drain cannot be combined with --until
      """)
  void unanswerableQuestionIsRefusedWithItsCause(String options, String message) {
    Ran ran = cluster.pod("web", 1, "", "").workload("DaemonSet", "web", "", 1, "").simulate(options.split(" ", -1));

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains(message);
  }
}
