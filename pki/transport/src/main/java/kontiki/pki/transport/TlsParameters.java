package kontiki.pki.transport;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import java.util.List;

/**
 * The TLS versions and cipher suites that an identity offers and accepts.
 *
 * @param protocols a non-empty subset of those in {@link #DEFAULT}
 * @param cipherSuites the IANA names of the TLS 1.2 suites, a subset of those in {@link #DEFAULT};
 *     the suites of TLS 1.3 cannot be restricted
 */
public record TlsParameters(List<String> protocols, List<String> cipherSuites) {
  public static final String TLS_1_2 = "TLSv1.2";
  public static final String TLS_1_3 = "TLSv1.3";

  /** Both versions, and only suites with forward secrecy and authenticated encryption. */
  public static final TlsParameters DEFAULT =
      new TlsParameters(
          List.of(TLS_1_3, TLS_1_2),
          Http2SecurityUtil.CIPHERS.stream().filter(TlsParameters::isTls12Suite).toList());

  public TlsParameters {
    protocols = List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
  }

  /** Returns the suites to enable for both versions, in order of preference. */
  List<String> enabledSuites() {
    return Http2SecurityUtil.CIPHERS.stream()
        .filter(suite -> !isTls12Suite(suite) || cipherSuites.contains(suite))
        .toList();
  }

  private static boolean isTls12Suite(String name) {
    return name.contains("_WITH_");
  }
}
