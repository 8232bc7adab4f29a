package kontiki.node.setup.supervisor;

import java.time.Duration;
import java.time.Instant;

/** Renews a host's certificates before they expire. Components reload the new files themselves. */
public interface CertificateRenewer {

  /** Renews due certificates if it is time to check. One dedicated thread calls it periodically. */
  void tick(Instant now);

  /** Returns how long the next tick can wait. */
  default Duration tickDelay(Instant now) {
    return Duration.ofSeconds(1);
  }

  /** Makes the next tick check all certificates, for example after a CA rotation. Thread-safe. */
  void requestCheck();
}
