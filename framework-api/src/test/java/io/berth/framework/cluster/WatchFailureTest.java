package io.berth.framework.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchFailureTest {
  @ParameterizedTest
  @CsvSource({
    "NOT_SERVED, true, a newer Kubernetes or a CustomResourceDefinition",
    "FORBIDDEN, true, grant list and watch",
    "UNREACHABLE, false, the API server is unreachable",
    "ERROR, false, cannot watch"})
  void onlyAMissingKindOrRightLastsUntilAnAdministratorActs(WatchFailure.Reason reason, boolean unavailable, String words) {
    var failure = new WatchFailure(ResourceKind.PODS, reason, "two\nlines");

    assertThat(failure.isKindUnavailable()).isEqualTo(unavailable);
    assertThat(failure.message()).contains(words).hasLineCount(1);
  }
}
