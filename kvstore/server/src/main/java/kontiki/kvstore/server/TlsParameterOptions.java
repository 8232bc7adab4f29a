package kontiki.kvstore.server;

import java.util.ArrayList;
import java.util.List;
import kontiki.pki.transport.TlsParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags that restrict the TLS versions and cipher suites of client and peer connections. */
final class TlsParameterOptions {
  private static final Logger LOG = LoggerFactory.getLogger(TlsParameterOptions.class);

  @Option(
      names = "--tls-min-version",
      paramLabel = "VERSION",
      description = "TLS1.2 (default) or TLS1.3.")
  String minVersion = "TLS1.2";

  @Option(
      names = "--tls-max-version",
      paramLabel = "VERSION",
      description = "TLS1.2 or TLS1.3 (default).")
  String maxVersion = "TLS1.3";

  @Option(
      names = "--cipher-suites",
      converter = CommaList.Converter.class,
      paramLabel = "NAME,...",
      description =
          "Cipher suites to allow with TLS 1.2. Default: ECDHE with AES-GCM or ChaCha20-Poly1305")
  CommaList cipherSuites = CommaList.EMPTY;

  private @Nullable TlsParameters parameters;

  /** Never allows more than the flags do. Throws EtcdMemberStartException if they allow nothing. */
  TlsParameters parameters() {
    if (parameters == null) {
      parameters = parse();
    }
    return parameters;
  }

  private TlsParameters parse() {
    boolean allowsOld = isTls12("--tls-min-version", minVersion);
    boolean allowsNew = !isTls12("--tls-max-version", maxVersion);
    List<String> suites = suites();
    List<String> protocols = new ArrayList<>();
    if (allowsNew) {
      protocols.add(TlsParameters.TLS_1_3);
    }
    if (allowsOld && !suites.isEmpty()) {
      protocols.add(TlsParameters.TLS_1_2);
    }
    if (protocols.isEmpty()) {
      throw new EtcdMemberStartException(
          allowsOld
              ? "--cipher-suites has no supported TLS 1.2 suite: add one of "
                  + String.join(", ", TlsParameters.DEFAULT.cipherSuites())
              : "--tls-min-version is greater than --tls-max-version");
    }
    if (allowsOld && suites.isEmpty()) {
      LOG.warn(
          "--cipher-suites has no supported TLS 1.2 suite, so TLS 1.2 is disabled and clients and"
              + " peers need TLS 1.3");
    }
    return new TlsParameters(protocols, suites);
  }

  private List<String> suites() {
    List<String> supported = TlsParameters.DEFAULT.cipherSuites();
    if (cipherSuites.values().isEmpty()) {
      return supported;
    }
    // Go also accepts the ChaCha20 suites without their suffix.
    List<String> wanted =
        cipherSuites.values().stream()
            .map(name -> name.replaceFirst("_POLY1305$", "_POLY1305_SHA256"))
            .toList();
    List<String> unsupported =
        wanted.stream()
            .filter(name -> !supported.contains(name) && !name.matches("TLS_(AES|CHACHA20)_.*"))
            .toList();
    if (!unsupported.isEmpty()) {
      LOG.warn(
          "--cipher-suites: these are not supported and stay disabled: {}",
          String.join(", ", unsupported));
    }
    return supported.stream().filter(wanted::contains).toList();
  }

  private static boolean isTls12(String flag, String version) {
    if (!version.equals("TLS1.2") && !version.equals("TLS1.3")) {
      throw new EtcdMemberStartException(flag + " must be TLS1.2 or TLS1.3, not " + version);
    }
    return version.equals("TLS1.2");
  }
}
