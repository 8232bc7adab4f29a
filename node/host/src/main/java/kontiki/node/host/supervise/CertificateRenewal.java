package kontiki.node.host.supervise;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.UserKubeconfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reissues a cluster's certificates with the local CAs before they expire. Components reload the
 * files. User kubeconfigs embed a certificate and its CA, so they are rewritten whenever either
 * changes, even if another process changed it.
 */
public final class CertificateRenewal implements CertificateKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewal.class);

  /** Check at least this often, because other processes may replace the files too. */
  static final Duration LOOK = Duration.ofHours(1);

  /** Delays the first check: the certificates are valid at startup, and the host is busy then. */
  private static final Duration FIRST_LOOK = Duration.ofSeconds(10);

  /** Gives the user time to fix a kubeconfig that cannot be written. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final Layout layout;
  private final PkiDirectory pki;
  private final Renewal renewal;
  private volatile Instant next;
  private List<FileTime> looked = List.of();
  private List<FileTime> told;
  private Instant tellAgain = Instant.EPOCH;

  /** Creates a renewer. Assumes that the kubeconfigs match the current PKI directory. */
  public CertificateRenewal(Layout layout, PkiDirectory pki, InstantSource clock) {
    this.layout = layout;
    this.pki = pki;
    this.renewal = new Renewal(pki, clock);
    this.next = clock.instant().plus(FIRST_LOOK);
    this.told = inside();
  }

  @Override
  public void lookSoon() {
    next = Instant.EPOCH;
  }

  @Override
  public void tick(Instant now) {
    try {
      if (!now.isBefore(next)) {
        next = now.plus(LOOK);
        renewal.all().forEach(this::renewIfDue);
        looked = List.of();
      }
      // Certificates issued by another process may have a different lifetime.
      List<FileTime> present = folders();
      if (!present.equals(looked) && !next.equals(Instant.EPOCH)) {
        Instant sooner = renewal.next(LOOK);
        next = sooner.isBefore(next) ? sooner : next;
        looked = present;
      }
      List<FileTime> changed = inside();
      if (!changed.equals(told) && !now.isBefore(tellAgain)) {
        tellAgain = now.plus(PAUSE);
        writeKubeconfigs();
        told = changed;
        tellAgain = now;
      }
    } catch (PkiException | IOException | UncheckedIOException failed) {
      LOG.error("cannot check the certificates: reason={}", failed.getMessage());
    }
  }

  private void renewIfDue(Renewal.Leaf leaf) {
    try {
      if (renewal.isDue(leaf)) {
        LOG.info("renewed: certificate={} until={}", leaf, renewal.renew(leaf));
      }
    } catch (PkiException | UncheckedIOException failed) {
      LOG.error("cannot renew: certificate={} reason={}", leaf, failed.getMessage());
    }
  }

  /**
   * Returns the modification times of the sets' directories, which change whenever a file is
   * replaced.
   */
  private List<FileTime> folders() {
    return Arrays.stream(CertificateSet.values())
        .map(set -> time(pki.root().resolve(set.directory())))
        .toList();
  }

  /** Returns the modification times of the files that user kubeconfigs embed. */
  private List<FileTime> inside() {
    return List.of(
        time(pki.authority(CertificateSet.API_SERVER)),
        time(pki.certificate(CertificateSet.API_SERVER, "admin")));
  }

  private static FileTime time(Path file) {
    try {
      return Files.getLastModifiedTime(file);
    } catch (IOException absent) {
      // The missing file is reported elsewhere. Its return will count as a change.
      return FileTime.fromMillis(0);
    }
  }

  private void writeKubeconfigs() throws IOException {
    Optional<ClusterSpec> spec = ClusterSpec.read(layout.spec());
    if (spec.isPresent()) {
      Kubeconfigs kubeconfigs = new Kubeconfigs(pki, spec.get().site());
      kubeconfigs.write(spec.get());
      Optional<Path> file = spec.get().kubeconfig();
      if (file.isPresent()) {
        new UserKubeconfig(file.get()).renew(kubeconfigs.admin());
      }
    }
  }
}
