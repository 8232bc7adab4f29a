package kontiki.node.kubelet.settings;

import java.time.Duration;

/**
 * The budget of the log archive. The archive is off if either limit is zero.
 *
 * @param maxBytes the size of the compressed files
 * @param maxAge how long a file is kept after its last line was written
 */
public record LogArchiveSettings(long maxBytes, Duration maxAge) {
  public boolean isEnabled() {
    return maxBytes > 0 && maxAge.isPositive();
  }
}
