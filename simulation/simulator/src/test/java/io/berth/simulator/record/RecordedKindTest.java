package io.berth.simulator.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.objects.internal.KindCatalogue;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordedKindTest {
  @Test
  void everyKindOfTheCatalogueThatSchedulingReadsHasItsRecordedFields() {
    List<String> scheduling = KindCatalogue.entries().stream().filter(entry -> entry.uses().contains(KindCatalogue.Use.SCHEDULING))
        .map(entry -> entry.kind().toString()).toList();

    assertThat(RecordedKind.ALL).map(recorded -> recorded.kind().toString()).containsExactlyInAnyOrderElementsOf(scheduling);
  }
}
