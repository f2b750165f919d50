package io.berth.conformance.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OutputComparisonTest {

  private static CommandProcess.Result printing(String json) {
    return new CommandProcess.Result(0, json.replace('\'', '"'), "");
  }

  @Test
  void aKeyMayBeAddedButNotLost() {
    CommandProcess.Result few = printing("{'pods': [{'name': 'a'}]}");
    CommandProcess.Result more = printing("{'pods': [{'name': 'b'}, {'node': 'n'}], 'waits': []}");

    assertThat(OutputComparison.differences(few, more)).isEmpty();
    assertThat(OutputComparison.differences(more, few)).containsExactly("lacks .pods[].node", "lacks .waits");
  }

  @Test
  void aGateThatTurnsGreenIsFoundWhileAnotherStillFails() {
    var both = new CommandProcess.Result(5, "{}", "berth: --fail-on: pods stay pending, and the answer is no");
    var one = new CommandProcess.Result(5, "{}", "berth: --fail-on: the answer is no");

    assertThat(OutputComparison.differences(both, one)).containsExactly("no longer fails because pods stay pending");
    assertThat(OutputComparison.differences(one, new CommandProcess.Result(2, "", ""))).containsExactly("exits with 2 instead of 5");
  }
}
