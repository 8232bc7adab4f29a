package kontiki.pki.transport;

import java.util.ArrayList;
import java.util.List;
import kontiki.base.Internal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Kubernetes' {@code --tls-min-version} and {@code --tls-cipher-suites}, as a picocli mixin. */
@Internal
public final class KubernetesTlsFlags {
  private static final Logger LOG = LoggerFactory.getLogger(KubernetesTlsFlags.class);

  @Option(
      names = "--tls-min-version",
      paramLabel = "VERSION",
      description = "VersionTLS12 (default) or VersionTLS13.")
  private String minVersion = "";

  @Option(
      names = "--tls-cipher-suites",
      split = ",",
      paramLabel = "NAME",
      description =
          "Cipher suites to allow with TLS 1.2. Default: ECDHE with AES-GCM or ChaCha20-Poly1305.")
  private List<String> cipherSuites = List.of();

  /**
   * Returns parameters that never allow more than the flags do. An empty value means the default.
   *
   * @throws IllegalArgumentException if a value is invalid, naming the flag
   */
  public TlsParameters parameters() {
    return parameters(minVersion, cipherSuites);
  }

  /** Like {@link #parameters()}, for values of the two flags that come from elsewhere. */
  public static TlsParameters parameters(String minVersion, List<String> cipherSuites) {
    boolean allowsTls12 = allowsTls12(minVersion);
    List<String> suites = suites(cipherSuites.stream().filter(name -> !name.isEmpty()).toList());
    if (allowsTls12 && !suites.isEmpty()) {
      return new TlsParameters(TlsParameters.DEFAULT.protocols(), suites);
    }
    if (allowsTls12) {
      LOG.warn("--tls-cipher-suites has no supported TLS 1.2 suite, so clients need TLS 1.3");
    }
    return new TlsParameters(List.of(TlsParameters.TLS_1_3), suites);
  }

  private static boolean allowsTls12(String minVersion) {
    return switch (minVersion) {
      case "", "VersionTLS12" -> true;
      case "VersionTLS13" -> false;
      case "VersionTLS10", "VersionTLS11" -> {
        LOG.warn("--tls-min-version={}: versions before TLS 1.2 stay disabled", minVersion);
        yield true;
      }
      default ->
          throw new IllegalArgumentException(
              "--tls-min-version: \"" + minVersion + "\" is not VersionTLS12 or VersionTLS13");
    };
  }

  private static List<String> suites(List<String> names) {
    List<String> supported = TlsParameters.DEFAULT.cipherSuites();
    if (names.isEmpty()) {
      return supported;
    }
    List<String> wanted = new ArrayList<>();
    for (String name : names) {
      // Go also accepts the ChaCha20 suites without their suffix.
      String suite = name.replaceFirst("_POLY1305$", "_POLY1305_SHA256");
      if (supported.contains(suite)) {
        wanted.add(suite);
      } else if (suite.matches("TLS_[A-Z_]+_WITH_\\w+")) {
        LOG.warn("--tls-cipher-suites: {} is not supported and stays disabled", name);
      } else if (!suite.matches("TLS_(AES|CHACHA20)_\\w+")) {
        throw new IllegalArgumentException(
            "--tls-cipher-suites: \"" + name + "\" is not a cipher suite: use one of " + supported);
      }
    }
    return supported.stream().filter(wanted::contains).toList();
  }
}
