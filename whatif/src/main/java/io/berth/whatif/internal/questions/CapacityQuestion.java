package io.berth.whatif.internal.questions;

import io.berth.app.manifest.Printable;
import io.berth.app.manifest.Problems;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.report.ReportTree;
import java.util.List;
import java.util.Map;

/** A question that is answered by changing a settled simulation and letting its controllers and its scheduler react. */
public interface CapacityQuestion {

  /**
   * An answer.
   *
   * @param headline one sentence that answers the question
   * @param details the sections that follow it, each ending with an empty line
   * @param fields the same facts for programs
   */
  record Answer(String headline, String details, Map<String, Object> fields) {

    /** Returns the answer with the loops that its simulations have run into. */
    Answer with(List<Loop> loops) {
      return new Answer(headline, Loop.section(loops) + details, Loop.addTo(fields, loops));
    }

    public String text() {
      return (Printable.line(headline) + "\n\n" + details).stripTrailing() + "\n";
    }

    public Map<String, Object> tree(Problems problems) {
      Map<String, Object> tree = ReportTree.map("answer", headline);
      tree.putAll(fields);
      tree.put("warnings", problems.warnings());
      return tree;
    }
  }

  /** Returns the answer. Call {@link Inquiry#ask} instead, which handles unusable input. */
  Answer answer(Inquiry inquiry);
}
