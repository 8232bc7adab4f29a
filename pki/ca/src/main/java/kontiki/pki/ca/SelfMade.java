package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * The former name of {@link SelfSignedCertificates}.
 *
 * @deprecated use {@link SelfSignedCertificates}
 */
@Deprecated
public final class SelfMade {
  private SelfMade() {}

  public static void make(
      CertificateSet set, Path certificate, Path key, List<String> hosts, Instant now)
      throws IOException {
    SelfSignedCertificates.ensure(set, certificate, key, hosts, now);
  }

  public static void makeLasting(
      CertificateSet set, Path certificate, Path key, List<String> hosts, Instant now)
      throws IOException {
    SelfSignedCertificates.ensureLongLived(set, certificate, key, hosts, now);
  }

  /** See {@link SelfSignedCertificates.Pair}. */
  public record Pair(String certificates, String key) {
    @Override
    public String toString() {
      return "Pair[certificates=" + certificates + "]";
    }
  }

  public static Pair pair(CertificateSet set, List<String> hosts, Instant now) {
    SelfSignedCertificates.Pair pair = SelfSignedCertificates.generate(set, hosts, now);
    return new Pair(pair.certificates(), pair.key());
  }
}
