package kontiki.orchestrator.apiserver.health;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.pki.ca.CertificateEnds;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.internal.metrics.MetricsWriter;
import kontiki.pki.transport.internal.metrics.MetricsWriter.Family;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the certificate expiry times that each node reports in an annotation on its Node, so that
 * alerts also cover unreachable nodes. Has no state other than the node cache.
 */
public final class CertificateMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateMetrics.class);
  private static final String NAME = "kontiki_certificate_end_timestamp_seconds";

  private final WatchCache nodes;

  public CertificateMetrics(WatchCache nodes) {
    this.nodes = nodes;
  }

  public void write(MetricsWriter out) {
    for (CachedObject node : nodes.all()) {
      String annotation =
          node.tree().stringAt("metadata", "annotations", CertificateEnds.ANNOTATION);
      if (annotation != null) {
        write(out, node.name(), CertificateEnds.parse(annotation));
      }
    }
  }

  /** During CA rotation two certificates share a name; the earlier expiry is used. */
  private static void write(MetricsWriter out, String machine, CertificateEnds certificates) {
    Family expiries = out.gauge(NAME, "Expiry time of a certificate since the Unix epoch.");
    certificates.all().stream()
        .sorted(Comparator.comparing(CertificateEnds.End::until))
        .forEach(end ->
            expiries.sample(
                end.until().getEpochSecond(),
                "machine",
                machine,
                "set",
                end.set().directory(),
                "name",
                end.name()));
  }

  /** Exports the certificates of a host that is not a node, by reading its PKI directory. */
  public static void writeLocal(MetricsWriter out, Path directory) {
    try {
      write(out, "localhost", CertificateEnds.of(PkiDirectory.open(directory)));
    } catch (IOException | UncheckedIOException | PkiException e) {
      LOG.warn("cannot read the certificates for {}: reason={}", NAME, e.getMessage());
    }
  }
}
