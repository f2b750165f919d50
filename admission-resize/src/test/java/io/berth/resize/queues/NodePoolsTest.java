package io.berth.resize.queues;

import static io.berth.testkit.Fixtures.node;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A department with a quota of 24 GPUs, whose two teams have 8 in the pool {@code h100} and 4 in the pool {@code t4}. */
class NodePoolsTest {
  private static final String POOL = "pool";

  private final QueueAccounting accounting = new QueueAccounting();
  private final NodePools pools = NodePools.of(accounting);

  @BeforeEach
  void createQueues() {
    accounting.setRules(JobRules.defaults().withNodePoolLabel(POOL));
    put(KaiQueue.of("department", "").withQuota("gpu", 24));
    put(in("h100", KaiQueue.of("vision", "department").withQuota("gpu", 8)));
    put(in("t4", KaiQueue.of("speech", "department").withQuota("gpu", 4)));
  }

  private static KaiQueue in(String pool, KaiQueue queue) {
    queue.setMetadata(queue.getMetadata().edit().addToLabels(POOL, pool).build());
    return queue;
  }

  private void put(HasMetadata object) {
    accounting.put(object, EffectiveRequests.perContainer());
  }

  private @Nullable BigDecimal quotaOfDepartmentIn(String pool) {
    return requireNonNull(pools.quotasIn(pool).queue("department")).bound(Bound.QUOTA, QueueResource.GPU);
  }

  private List<String> emptyPoolWarnings() {
    return accounting.findings().stream().filter(finding -> finding.reason().equals("EmptyNodePool")).map(Finding::message).toList();
  }

  @Test
  void aParentsQuotaIsDividedInProportionToTheQuotasOfItsLeaves() {
    assertThat(quotaOfDepartmentIn("h100")).isEqualByComparingTo("16");
    assertThat(quotaOfDepartmentIn("t4")).isEqualByComparingTo("8");
  }

  @Test
  void aParentWhoseLeavesHaveNoQuotaHasItsWholeQuotaInEachPool() {
    put(in("h100", KaiQueue.of("vision", "department").withQuota("gpu", 0)));
    put(in("t4", KaiQueue.of("speech", "department").withQuota("gpu", 0)));

    assertThat(quotaOfDepartmentIn("t4")).isEqualByComparingTo("24");
  }

  @Test
  void aQueueWithoutTheLabelIsInItsParentsPool() {
    put(KaiQueue.of("interns", "vision"));

    assertThat(pools.ofQueue("interns")).isEqualTo("h100");
  }

  @Test
  void aNodeWhoseValueNoQueueHasIsInTheDefaultPool() {
    put(node("new").label(POOL, "h100").obj());
    put(node("old").label(POOL, "v100").obj());

    assertThat(pools.ofNode("new")).isEqualTo("h100");
    assertThat(pools.ofNode("old")).isEqualTo(NodePools.DEFAULT);
  }

  @Test
  void aPoolWithoutNodesIsWarnedOfUntilItGetsOne() {
    put(node("n1").label(POOL, "h100").obj());
    assertThat(emptyPoolWarnings()).singleElement().asString().contains("label nodes with pool=t4");

    put(node("n2").label(POOL, "t4").obj());

    assertThat(emptyPoolWarnings()).isEmpty();
  }
}
