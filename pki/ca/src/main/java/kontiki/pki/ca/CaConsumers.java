package kontiki.pki.ca;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.function.Consumer;

/** The other users of a directory's CAs, which must pick up each phase of a CA rotation. */
public interface CaConsumers {
  /** The time within which processes that read the files directly reload them. */
  Duration RELOAD_DELAY = Duration.ofSeconds(3);

  /** For a directory whose only users read its files directly. */
  CaConsumers FILE_READERS = (directory, set, progress) -> Thread.sleep(RELOAD_DELAY);

  /**
   * Blocks until all users have picked up the directory's current content.
   *
   * @param set the set whose CA has changed
   * @param progress receives messages about which hosts are pending
   * @throws IOException if a host does not pick up the change; the message names it and says what
   *     to do. The call can be retried.
   */
  void await(PkiDirectory directory, CertificateSet set, Consumer<String> progress)
      throws IOException, InterruptedException;

  /**
   * Updates the files that embed the set's CAs or certificates, such as users' kubeconfigs.
   *
   * @throws IOException if one stays outdated, so that the next phase would lock its user out
   */
  default void updateCopies(PkiDirectory directory, CertificateSet set) throws IOException {}

  /**
   * Returns the certificate expiry times of the cluster's other hosts, by host name. These are the
   * last reported values, so unreachable hosts are included.
   *
   * @throws IOException if they cannot be fetched now; the message says why
   */
  default SortedMap<String, CertificateExpiries> expiries(PkiDirectory directory)
      throws IOException {
    return Collections.emptySortedMap();
  }
}
