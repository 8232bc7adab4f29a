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
import java.util.stream.Stream;
import kontiki.pki.transport.Headers;

/**
 * Authenticates users from request headers set by an authenticating proxy. The proxy must present a
 * certificate from the proxy CA. Thread-safe.
 */
public final class RequestHeaderAuthenticator {
  private final Supplier<List<X509Certificate>> cas;
  private final Config config;

  /**
   * The trusted proxies and headers.
   *
   * @param allowedNames the allowed common names of proxy certificates; empty allows any
   * @param userHeaders the first header that is present wins
   * @param extraPrefixes the prefixes of headers that carry the user's extras
   */
  public record Config(
      List<String> allowedNames,
      List<String> userHeaders,
      List<String> groupHeaders,
      List<String> extraPrefixes,
      List<String> uidHeaders) {
    /** Creates a configuration that reads no UID. */
    public Config(
        List<String> allowedNames,
        List<String> userHeaders,
        List<String> groupHeaders,
        List<String> extraPrefixes) {
      this(allowedNames, userHeaders, groupHeaders, extraPrefixes, List.of());
    }

    /** Returns whether a header would set a part of the user's identity. */
    public boolean isIdentityHeader(String name) {
      return Stream.of(userHeaders, groupHeaders, uidHeaders)
              .flatMap(List::stream)
              .map(String::strip)
              .anyMatch(name::equalsIgnoreCase)
          || extraPrefixes.stream()
              .map(String::strip)
              .filter(prefix -> !prefix.isEmpty())
              .anyMatch(prefix -> name.regionMatches(true, 0, prefix, 0, prefix.length()));
    }
  }

  public RequestHeaderAuthenticator(Supplier<List<X509Certificate>> cas, Config config) {
    this.cas = cas;
    this.config = config;
  }

  /** Returns the user named in the headers if a trusted proxy sent the request. */
  Optional<ApiUserInfo> authenticate(List<X509Certificate> chain, Headers headers) {
    if (first(config.userHeaders(), headers).isEmpty()
        || chain.isEmpty()
        || !CertificateAuthenticator.isTrusted(chain, cas.get())) {
      return Optional.empty();
    }
    String proxy = CertificateAuthenticator.user(chain.getFirst()).name();
    if (!config.allowedNames().isEmpty() && !config.allowedNames().contains(proxy)) {
      return Optional.empty();
    }
    Headers texts = headers.decoded();
    List<String> groups = new ArrayList<>();
    config.groupHeaders().forEach(header -> groups.addAll(texts.all(header)));
    String uid = first(config.uidHeaders(), texts).orElse("");
    return first(config.userHeaders(), texts)
        .map(name -> new ApiUserInfo(name, uid, groups, extra(texts)));
  }

  private static Optional<String> first(List<String> names, Headers headers) {
    return names.stream()
        .flatMap(header -> headers.first(header).stream())
        .filter(name -> !name.isEmpty())
        .findFirst();
  }

  private Map<String, List<String>> extra(Headers headers) {
    Map<String, List<String>> extra = new TreeMap<>();
    headers.forEach((header, value) -> {
      for (String prefix : config.extraPrefixes()) {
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
