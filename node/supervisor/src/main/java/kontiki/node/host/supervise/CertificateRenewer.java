package kontiki.node.host.supervise;

import java.time.Instant;

/** Renews a host's certificates before they expire. Components reload the new files themselves. */
public interface CertificateRenewer {

  /**
   * Renews the certificates that are due, if it is time to check. Called periodically by one
   * dedicated thread.
   */
  void tick(Instant now);

  /** Makes the next tick check all certificates, for example after a CA rotation. Thread-safe. */
  void requestCheck();
}
