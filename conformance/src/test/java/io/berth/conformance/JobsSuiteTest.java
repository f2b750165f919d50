package io.berth.conformance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class JobsSuiteTest {
  @Test
  void failsAStoryIfAnyOfItsChangesIsMissingOrASecondLate() throws IOException {
    try (InputStream in = SuiteKind.open("jobs"); CaseFile file = CaseFile.open(in)) {
      Case one = requireNonNull(file.next());
      assertThat(one.expected().propertyNames()).hasSizeGreaterThan(3).allSatisfy(second -> {
        var late = one.expected().deepCopy().asObject();
        late.putIfAbsent(Integer.toString(Integer.parseInt(second) + 1), late.remove(second));

        assertThat(new JobsSuite().run(new Case(one.id(), one.input(), late, one.tree()))).isInstanceOf(Verdict.Failed.class);
      });
    }
  }
}
