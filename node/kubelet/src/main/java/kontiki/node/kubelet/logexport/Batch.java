package kontiki.node.kubelet.logexport;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Lines to send, and what has happened to each. A part of a batch shares the outcomes of the whole.
 * Not thread-safe.
 */
record Batch(List<ExportLine> lines, List<Outcome> outcomes) {
  enum Outcome {
    /** The line must be sent again. */
    PENDING,
    SENT,
    /** The receiver will never accept the line's content. */
    REJECTED,
    /** The line alone exceeds the receiver's limit for a request. */
    TOO_LARGE
  }

  static Batch of(List<ExportLine> lines) {
    return new Batch(lines, new ArrayList<>(Collections.nCopies(lines.size(), Outcome.PENDING)));
  }

  int size() {
    return lines.size();
  }

  Batch part(int from, int to) {
    return new Batch(lines.subList(from, to), outcomes.subList(from, to));
  }

  void setAll(Outcome outcome) {
    Collections.fill(outcomes, outcome);
  }
}
