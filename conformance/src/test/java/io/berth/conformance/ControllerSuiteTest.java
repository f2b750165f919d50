package io.berth.conformance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class ControllerSuiteTest {
  @ParameterizedTest
  @EnumSource(names = {"JOBS", "ROLLOUTS"})
  void failsAStoryIfAnyOfItsChangesIsMissingOrASecondLate(SuiteKind kind) throws IOException {
    try (InputStream in = SuiteKind.open(kind.suiteName()); CaseFile file = CaseFile.open(in)) {
      Case one = requireNonNull(file.next());
      assertThat(one.expected().propertyNames()).hasSizeGreaterThan(3).allSatisfy(second -> {
        var late = one.expected().deepCopy().asObject();
        late.putIfAbsent(Integer.toString(Integer.parseInt(second) + 1), late.remove(second));

        assertThat(kind.create().run(new Case(one.id(), one.input(), late, one.tree()))).isInstanceOf(Verdict.Failed.class);
      });
    }
  }
}
