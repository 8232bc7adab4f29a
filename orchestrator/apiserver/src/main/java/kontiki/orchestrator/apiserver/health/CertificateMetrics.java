package kontiki.orchestrator.apiserver.health;

import java.util.LinkedHashMap;
import java.util.Map;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.pki.ca.CertificateEnds;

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

  /**
   * Returns the metrics in Prometheus text format, or an empty string if no node reports any.
   * During CA rotation two certificates share a name; the earlier expiry is used.
   */
  public String text() {
    Map<String, Long> expiries = new LinkedHashMap<>();
    for (CachedObject node : nodes.snapshot("").objects()) {
      String annotation =
          node.tree().stringAt("metadata", "annotations", CertificateEnds.ANNOTATION);
      if (annotation != null) {
        for (CertificateEnds.End certificate : CertificateEnds.parse(annotation).all()) {
          String series =
              "%s{machine=\"%s\",set=\"%s\",name=\"%s\"}"
                  .formatted(NAME, node.name(), certificate.set().directory(), certificate.name());
          expiries.merge(series, certificate.until().getEpochSecond(), Math::min);
        }
      }
    }
    StringBuilder text = new StringBuilder();
    expiries.forEach(
        (series, expiry) -> text.append(series).append(' ').append(expiry).append('\n'));
    return expiries.isEmpty() ? "" : "# TYPE " + NAME + " gauge\n" + text;
  }
}
