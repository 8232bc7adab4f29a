package kontiki.orchestrator.apiserver.authentication;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import kontiki.pki.transport.Headers;

/**
 * Authenticates users from request headers set by an authenticating proxy. The proxy must present a
 * certificate from the proxy CA. Thread-safe.
 */
public final class ProxyAuthenticator {
  private final Supplier<List<X509Certificate>> authorities;
  private final Trust trust;

  /**
   * The trusted proxies and headers.
   *
   * @param names the allowed common names of proxy certificates; empty allows any
   * @param userHeaders the first header that is present wins
   * @param extraPrefixes the prefixes of headers that carry the user's extras
   */
  public record Trust(
      List<String> names,
      List<String> userHeaders,
      List<String> groupHeaders,
      List<String> extraPrefixes) {}

  public ProxyAuthenticator(Supplier<List<X509Certificate>> authorities, Trust trust) {
    this.authorities = authorities;
    this.trust = trust;
  }

  /** Returns the user named in the headers if a trusted proxy sent the request. */
  Optional<User> authenticate(List<X509Certificate> chain, Headers headers) {
    Optional<String> name = first(headers);
    if (name.isEmpty()
        || chain.isEmpty()
        || !CertificateAuthenticator.isSignedBy(chain.getLast(), authorities.get())) {
      return Optional.empty();
    }
    String proxy = CertificateAuthenticator.user(chain.getFirst()).name();
    if (!trust.names().isEmpty() && !trust.names().contains(proxy)) {
      return Optional.empty();
    }
    List<String> groups = new ArrayList<>();
    trust.groupHeaders().forEach(header -> groups.addAll(headers.all(header)));
    return Optional.of(new User(name.get(), "", groups, extra(headers)));
  }

  private Optional<String> first(Headers headers) {
    return trust.userHeaders().stream()
        .flatMap(header -> headers.first(header).stream())
        .filter(name -> !name.isEmpty())
        .findFirst();
  }

  private Map<String, List<String>> extra(Headers headers) {
    Map<String, List<String>> extra = new TreeMap<>();
    headers.forEach((header, value) -> {
      for (String prefix : trust.extraPrefixes()) {
        String lower = prefix.toLowerCase(Locale.ROOT);
        if (header.startsWith(lower)) {
          String key = URLDecoder.decode(header.substring(lower.length()), StandardCharsets.UTF_8);
          extra.computeIfAbsent(key, k -> new ArrayList<>()).add(value);
        }
      }
    });
    return extra;
  }
}
