package kontiki.orchestrator.apiserver.cache;

import java.util.Map;
import java.util.TreeMap;

/**
 * Estimates how many bytes a compaction at a revision would free. It interpolates between samples
 * of a counter of the bytes that updates and deletions have made obsolete. Not thread-safe.
 */
final class HistorySizeEstimator {
  private static final int MAX_SAMPLES = 4_096;

  /** The counter by revision. The last sample is the latest, and the next one may replace it. */
  private final TreeMap<Long, Long> samples = new TreeMap<>();

  private final long resolutionBytes;

  HistorySizeEstimator(long resolutionBytes) {
    this.resolutionBytes = resolutionBytes;
  }

  /** Adds a sample. Neither value may be lower than in the previous one. */
  void add(long revision, long obsoleteBytes) {
    if (samples.size() > 2) {
      Map.Entry<Long, Long> last = samples.lastEntry();
      if (last.getValue() - samples.lowerEntry(last.getKey()).getValue() < resolutionBytes) {
        samples.pollLastEntry();
      }
    }
    samples.put(revision, obsoleteBytes);
    if (samples.size() > MAX_SAMPLES) {
      samples.remove(samples.higherKey(samples.firstKey()));
    }
  }

  /** Returns the size of the history that remains after a compaction at the revision. */
  long bytesAfter(long revision) {
    long at = Math.clamp(revision, samples.firstKey(), samples.lastKey());
    Map.Entry<Long, Long> from = samples.floorEntry(at);
    Map.Entry<Long, Long> to = samples.ceilingEntry(at);
    double part = (double) (at - from.getKey()) / Math.max(1, to.getKey() - from.getKey());
    long counter = from.getValue() + (long) (part * (to.getValue() - from.getValue()));
    return samples.lastEntry().getValue() - counter;
  }
}
