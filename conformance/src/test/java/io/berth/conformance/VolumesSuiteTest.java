package io.berth.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the suite's exception excuses only attempts that Berth saves. */
@Tag("plugins")
class VolumesSuiteTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      ["a","b","a"] | ["b","a"] | true
      ["a","b","a"] | []        | true
      ["long","b"]  | ["c","b"] | false
      ["a","b","c"] | ["b","a"] | false
      ["a","b","c"] | ["a","a"] | false
      ["a","b","c"] | absent    | false
      """)
  void theCyclesOfBerthMustBeASubsequenceOfUpstreams(String upstream, String berth, boolean isExcused) {
    assertThat(VolumesSuite.isSavedAttemptFrom(3, new Mismatch("step 3.cycles", upstream, berth))).isEqualTo(isExcused);
  }
}
