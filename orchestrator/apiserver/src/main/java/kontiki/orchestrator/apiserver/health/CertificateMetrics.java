package kontiki.orchestrator.apiserver.health;

import java.util.Comparator;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.pki.ca.CertificateEnds;
import kontiki.pki.transport.internal.metrics.MetricsWriter;
import kontiki.pki.transport.internal.metrics.MetricsWriter.Family;

/**
 * Exports the certificate expiry times that each node reports in an annotation on its Node, so that
 * alerts also cover unreachable nodes. Has no state other than the node cache.
 */
public final class CertificateMetrics {
  private static final String NAME = "kontiki_certificate_end_timestamp_seconds";

  private final WatchCache nodes;

  public CertificateMetrics(WatchCache nodes) {
    this.nodes = nodes;
  }

  /** During CA rotation two certificates share a name; the earlier expiry is used. */
  public void write(MetricsWriter out) {
    Family expiries = out.gauge(NAME, "Expiry time of a certificate since the Unix epoch.");
    for (CachedObject node : nodes.all()) {
      String annotation =
          node.tree().stringAt("metadata", "annotations", CertificateEnds.ANNOTATION);
      if (annotation != null) {
        CertificateEnds.parse(annotation).all().stream()
            .sorted(Comparator.comparing(CertificateEnds.End::until))
            .forEach(end ->
                expiries.sample(
                    end.until().getEpochSecond(),
                    "machine",
                    node.name(),
                    "set",
                    end.set().directory(),
                    "name",
                    end.name()));
      }
    }
  }
}
