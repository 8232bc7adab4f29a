package kontiki.orchestrator.apiserver.health;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.pki.ca.CertificateExpiries;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the certificate expiry times that each node reports in an annotation on its Node, so that
 * alerts also cover unreachable nodes. Thread-safe.
 */
public final class CertificateMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateMetrics.class);
  private static final String NAME = "kontiki_certificate_end_timestamp_seconds";

  /** A certificate of a host. */
  record Expiry(String machine, CertificateExpiries.Expiry certificate) {}

  private final WatchCache nodes;
  private volatile @Nullable Path localDirectory;

  public CertificateMetrics(WatchCache nodes) {
    this.nodes = nodes;
  }

  /** Adds the certificates of a host that is not a node, by reading its PKI directory. */
  public void includeLocal(Path directory) {
    localDirectory = directory;
  }

  /** During CA rotation two certificates share a name; the earlier expiry is used. */
  public void write(MetricsWriter out) {
    for (Expiry one : all()) {
      out.gauge(NAME, "Expiry time of a certificate since the Unix epoch.")
          .sample(
              one.certificate().notAfter().getEpochSecond(),
              "machine",
              one.machine(),
              "set",
              one.certificate().set().directory(),
              "name",
              one.certificate().name());
    }
  }

  /** Returns the certificates of all hosts, the earliest expiry first. */
  List<Expiry> all() {
    List<Expiry> all = new ArrayList<>();
    for (CachedObject node : nodes.all()) {
      String annotation =
          node.tree().stringAt("metadata", "annotations", CertificateExpiries.ANNOTATION);
      if (annotation != null) {
        CertificateExpiries.parse(annotation)
            .all()
            .forEach(end -> all.add(new Expiry(node.name(), end)));
      }
    }
    Path directory = localDirectory;
    if (directory != null) {
      try {
        CertificateExpiries.of(PkiDirectory.open(directory))
            .all()
            .forEach(end -> all.add(new Expiry("localhost", end)));
      } catch (IOException | UncheckedIOException | PkiException e) {
        LOG.warn("cannot read the certificates for {}: reason={}", NAME, e.getMessage());
      }
    }
    all.sort(Comparator.comparing(one -> one.certificate().notAfter()));
    return all;
  }
}
