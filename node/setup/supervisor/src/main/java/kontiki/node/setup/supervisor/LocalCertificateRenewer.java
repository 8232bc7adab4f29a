package kontiki.node.setup.supervisor;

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
import kontiki.base.time.ClockStepDetector;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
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
public final class LocalCertificateRenewer implements CertificateRenewer {
  private static final Logger LOG = LoggerFactory.getLogger(LocalCertificateRenewer.class);

  /** Check at least this often, because other processes may replace the files too. */
  static final Duration CHECK_INTERVAL = Duration.ofHours(1);

  /** Delays the first check: the certificates are valid at startup, and the host is busy then. */
  private static final Duration INITIAL_DELAY = Duration.ofSeconds(10);

  /** Gives the user time to fix a kubeconfig that cannot be written. */
  private static final Duration KUBECONFIG_RETRY_DELAY = Duration.ofMinutes(1);

  /** How often to look for files that another process has replaced. */
  private static final Duration FILE_CHECK_INTERVAL = Duration.ofSeconds(5);

  private final ClusterDataDirLayout layout;
  private final PkiDirectory pki;
  private final Renewal renewal;
  private final ClockStepDetector clockSteps;
  private volatile Instant nextCheck;
  private List<FileTime> lastDirectoryTimes = List.of();
  private List<FileTime> lastEmbeddedTimes;
  private Instant nextKubeconfigAttempt = Instant.EPOCH;

  /** Creates a renewer. Assumes that the kubeconfigs match the current PKI directory. */
  public LocalCertificateRenewer(
      ClusterDataDirLayout layout, PkiDirectory pki, InstantSource clock) {
    this.layout = layout;
    this.pki = pki;
    this.renewal = new Renewal(pki, clock);
    this.clockSteps = new ClockStepDetector(clock);
    this.nextCheck = clock.instant().plus(INITIAL_DELAY);
    this.lastEmbeddedTimes = embeddedFileTimes();
  }

  @Override
  public void requestCheck() {
    nextCheck = Instant.EPOCH;
  }

  @Override
  public void tick(Instant now) {
    if (clockSteps.poll()) {
      LOG.info("the clock was set: checking the certificates");
      requestCheck();
      nextKubeconfigAttempt = Instant.EPOCH;
    }
    try {
      if (!now.isBefore(nextCheck)) {
        nextCheck = now.plus(CHECK_INTERVAL);
        CertificateValidityCheck.caProblem(pki, now).ifPresent(LOG::error);
        renewal.all().forEach(this::renewIfDue);
        lastDirectoryTimes = List.of();
      }
      // Certificates issued by another process may have a different lifetime.
      List<FileTime> directoryTimes = directoryTimes();
      if (!directoryTimes.equals(lastDirectoryTimes) && !nextCheck.equals(Instant.EPOCH)) {
        Instant sooner = renewal.next(CHECK_INTERVAL);
        nextCheck = sooner.isBefore(nextCheck) ? sooner : nextCheck;
        lastDirectoryTimes = directoryTimes;
      }
      List<FileTime> embeddedTimes = embeddedFileTimes();
      if (!embeddedTimes.equals(lastEmbeddedTimes) && !now.isBefore(nextKubeconfigAttempt)) {
        nextKubeconfigAttempt = now.plus(KUBECONFIG_RETRY_DELAY);
        Optional<ClusterSpec> spec = ClusterSpec.read(layout.spec());
        if (spec.isPresent()) {
          writeKubeconfigs(spec.get(), pki);
        }
        lastEmbeddedTimes = embeddedTimes;
        nextKubeconfigAttempt = now;
      }
    } catch (PkiException | IOException | UncheckedIOException failed) {
      LOG.error("cannot check the certificates: reason={}", failed.getMessage());
    }
  }

  @Override
  public Duration tickDelay(Instant now) {
    Duration shortest = CertificateRenewer.super.tickDelay(now);
    return nextCheck.isAfter(now.plus(FILE_CHECK_INTERVAL)) ? FILE_CHECK_INTERVAL : shortest;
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

  /** Returns the mtimes of the sets' directories, which change whenever a file is replaced. */
  private List<FileTime> directoryTimes() {
    return Arrays.stream(CertificateSet.values())
        .map(set -> modifiedTime(pki.root().resolve(set.directory())))
        .toList();
  }

  /** Returns the modification times of the files that user kubeconfigs embed. */
  private List<FileTime> embeddedFileTimes() {
    return List.of(
        modifiedTime(pki.caCertificate(CertificateSet.API_SERVER)),
        modifiedTime(pki.certificate(CertificateSet.API_SERVER, "admin")));
  }

  private static FileTime modifiedTime(Path file) {
    try {
      return Files.getLastModifiedTime(file);
    } catch (IOException absent) {
      // The missing file is reported elsewhere. Its return will count as a change.
      return FileTime.fromMillis(0);
    }
  }

  /** Writes the cluster's kubeconfigs, and its entries in the user's, from the current files. */
  public static void writeKubeconfigs(ClusterSpec spec, PkiDirectory pki) throws IOException {
    KubeconfigGenerator kubeconfigs = new KubeconfigGenerator(pki, spec.network());
    kubeconfigs.write(spec);
    if (spec.kubeconfig().isPresent()) {
      new ClusterContexts(spec).renew(kubeconfigs);
    }
  }
}
