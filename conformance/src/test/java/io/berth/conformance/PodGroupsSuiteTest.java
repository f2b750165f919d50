package io.berth.conformance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Checks that the suite's exceptions do not excuse wrong decisions. */
@Tag("gangs")
class PodGroupsSuiteTest {
  @Test
  void failsAGreedyMissWhoseAssignmentIsNotListed() throws IOException {
    Case one = first(it -> it.expected().findValue("greedyMiss") != null && remarksOf(it).contains("greedy pass"));

    one.expected().findValues("assignments").forEach(all -> all.asArray().removeAll());

    assertThat(new PodGroupsSuite().run(one)).isInstanceOf(Verdict.Failed.class);
  }

  @Test
  void failsALonePreemptorWithAnotherNomination() throws IOException {
    Case one = first(getClass().getResourceAsStream("/podgroups-rare.json.gz"), it -> remarksOf(it).contains("single pod"));

    one.expected().findParents("nominated").forEach(pod -> pod.asObject().put("nominated", "elsewhere"));

    assertThat(new PodGroupsSuite().run(one)).isInstanceOf(Verdict.Failed.class);
  }

  @Test
  void failsIfUpstreamHasOneMoreVictim() throws IOException {
    Case one = first(it -> it.tree().path("preempts").asBoolean());
    JsonNode step = one.expected().path("steps").path(1);

    step.path("evicted").asArray().add("default/other");

    assertThat(new PodGroupsSuite().run(one)).isInstanceOf(Verdict.Failed.class);
  }

  /** A lone preemptor, an unfit child of one pod, a greedy miss while victims terminate, and a complete child in a failed tree. */
  @Test
  void passesRareScriptsOfOtherSeeds() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/podgroups-rare.json.gz"); CaseFile file = CaseFile.open(in)) {
      assertThat(remarksOf(requireNonNull(file.next()))).contains("single pod");
      assertThat(remarksOf(requireNonNull(file.next()))).contains("every step");
      assertThat(remarksOf(requireNonNull(file.next()))).contains("greedy pass");
      assertThat(remarksOf(requireNonNull(file.next()))).contains("every step");
    }
  }

  private static String remarksOf(Case one) {
    var suite = new PodGroupsSuite();
    assertThat(suite.run(one)).isInstanceOf(Verdict.Passed.class);
    return suite.remarks().toString();
  }

  private static Case first(Predicate<Case> wanted) throws IOException {
    return first(SuiteKind.open("podgroups"), wanted);
  }

  private static Case first(InputStream in, Predicate<Case> wanted) throws IOException {
    try (in; CaseFile file = CaseFile.open(in)) {
      Case one;
      do {
        one = requireNonNull(file.next(), "no case is of this kind");
      } while (!wanted.test(one));
      return one;
    }
  }
}
