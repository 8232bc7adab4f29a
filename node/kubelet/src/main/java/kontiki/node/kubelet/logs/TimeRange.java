package kontiki.node.kubelet.logs;

import java.time.Instant;

/** Bounds for the times of some log lines, both inclusive. */
record TimeRange(Instant first, Instant last) {
  boolean includes(Instant time) {
    return !time.isBefore(first) && !time.isAfter(last);
  }
}
