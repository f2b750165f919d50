package io.berth.app.internal.simulate.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExplainScenarioTest {

  private static final String ONE_GPU = "{name: r, exactly: {deviceClassName: gpu}}";

  private final Sample cluster = new Sample().node("n1", "a");

  private String explain(String spec) {
    Ran ran = cluster.pod("web-new", 1, "", spec).simulate("--explain", "web-new");
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran.out();
  }

  @Test
  void namesFailingNodeRequirementsAndTaints() {
    cluster.node("n2", "b", 4, "taints: [{key: pool, value: gpu, effect: NoSchedule}]");

    assertThat(explain("""
        nodeSelector: {disk: ssd}, affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [
          {matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [b, c]}, {key: spot, operator: DoesNotExist}]}]}}}
        """))
        .contains("NodeAffinity: nodeSelector requires disk=ssd; the node has no such label")
        .containsOnlyOnce("term 1 requires topology.kubernetes.io/zone in (b,c); the node has topology.kubernetes.io/zone=a")
        .contains("TaintToleration: the pod does not tolerate pool=gpu:NoSchedule")
        .doesNotContain("spot");
  }

  @Test
  void namesUnmetAffinityTerm() {
    assertThat(explain(Sample.affinity("podAffinity", "db", "")))
        .contains("podAffinity term 1 (app=db in default): kubernetes.io/hostname=n1 has no such pod");
  }

  @Test
  void namesAntiAffinityTermsOfBothSidesWithTheirPods() {
    cluster.pod("db-0", 1, "", "nodeName: n1, " + Sample.affinity("podAntiAffinity", "web", "namespaceSelector: {}"));

    assertThat(explain(Sample.affinity("podAntiAffinity", "db", ""))).contains(
        "podAntiAffinity term 1 (app=db in default): kubernetes.io/hostname=n1 has default/db-0",
        "podAntiAffinity of another pod (app=web in any namespace): kubernetes.io/hostname=n1 has default/db-0");
  }

  @Test
  void namesSpreadConstraintWithCountsWithoutThePodItself() {
    cluster.node("n2", "b").pod("web-1", 1, "", "nodeName: n1").pod("web-2", 1, "", "nodeName: n1");

    assertThat(explain("""
        topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule,
          labelSelector: {matchLabels: {app: web}}}]"""))
        .contains("(on n2)", "maxSkew 1 over topology.kubernetes.io/zone (app=web): a would have 3 pods, the minimum is 0; now b=0, a=2");
  }

  @Test
  void namesConstraintOnAttributeThatNoDeviceHas() {
    String cause = "request p1 needs 1: 0 of 2 candidate devices meet the constraint distinctAttribute: gpu.example.com/deviceID; "
        + "no device has the attribute gpu.example.com/deviceID";

    assertThat(Cases.simulate("why-no-devices", "in.yaml", "--explain", "two").out()).contains(cause);
    assertThat(Cases.simulate("why-no-devices", "in.yaml", "--explain", "two", "-o", "json").out()).contains(cause);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      count: 3 | `` | request r needs 3: the node has 2 devices
      selectors: [{cel: {expression: "device.attributes['x.io'].model == 'a100'"}}] | `` | == 'a100'; x.io/model is string t4 (2x)
      selectors: [{cel: {expression: "device.attributes['x.io'].size == 1"}}] | `` | no device has the attribute x.io/size
      capacity: {requests: {memory: 9Gi}} | `` | 0 of 2 candidate devices have enough capacity left for {memory=9Gi}
      count: 2 | {matchAttribute: x.io/numa} | matchAttribute: x.io/numa cannot be met; request r needs 2 of int 0 (1x), string 0 (1x)
      count: 2 | {matchAttribute: x.io/model}, {distinctAttribute: x.io/model} | distinctAttribute: x.io/model cannot be met
      """)
  void namesTheConditionThatLeavesTooFewDevices(String request, String constraints, String cause) {
    cluster.devices("requests: [{name: r, exactly: {deviceClassName: gpu, " + request + "}}], constraints: [" + constraints + "]");

    assertThat(explain(Sample.claiming())).contains(cause).containsOnlyOnce("cause: ");
  }

  @Test
  void namesDevicesInUse() {
    cluster.devices("requests: [" + ONE_GPU + "]").pod("a", 1, "", Sample.claiming()).pod("b", 1, "", Sample.claiming());

    assertThat(explain(Sample.claiming())).contains("request r needs 1: 0 of 2 candidate devices are free");
  }

  @Test
  void namesRequestsThatFitOnlyAlone() {
    cluster.devices("requests: [" + ONE_GPU + ", {name: s, exactly: {deviceClassName: gpu, count: 2}}]");

    assertThat(explain(Sample.claiming())).contains("requests [r, s]: the free devices");
  }

  @ParameterizedTest
  @ValueSource(strings = {"web", "default/web", "deploy/web", "deployment.apps/web", "Deployment/default/web"})
  void workloadIsExplainedByOnePendingPod(String name) {
    Ran ran = cluster.workload("Deployment", "web", "replicas: 4", 3, "").simulate("--explain", name);

    assertThat(ran.out()).containsOnlyOnce("Explanation of default/web-").contains("(pending)");
  }

  @Test
  void reasonOfTheClusterIsShownBesideTheSimulatedResult() {
    cluster.add("""
        {apiVersion: v1, kind: Pod, metadata: {name: p, uid: p}, spec: {containers: [{name: c, image: x}]},
         status: {conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: "an extender\\nsaid no"}]}}""");

    assertThat(cluster.simulate("--explain", "p").out()).contains("(on n1)\n  pending on the cluster: an extender\\u000asaid no\n");
    assertThat(cluster.simulate().out()).contains("Pending on the cluster\ndefault/p\n  cluster: an extender", "  Berth:   placed\n");
    assertThat(cluster.simulate("-o", "json").out()).contains("\"clusterMessage\": \"an extender\\nsaid no\"");
  }
}
