package kontiki.node.gateway.wire;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.gateway.password.HtpasswdHash;
import kontiki.node.gateway.route.RouteAccessRestrictions;

/** Checks basic authentication credentials, and caches successful checks. Thread-safe. */
final class BasicAuthPasswordChecker implements AutoCloseable {
  private static final int MAX_CACHED = 10_000;
  private static final Pattern BASIC = Pattern.compile("(?i)basic +([a-z0-9+/]{2,1024})={0,2}");

  private final GatewayPerNamespaceExecutor workers =
      new GatewayPerNamespaceExecutor("gateway-passwords");
  private final Set<String> verified = ConcurrentHashMap.newKeySet();

  /**
   * @param authorization the value of the request's header
   */
  CompletableFuture<Boolean> check(
      String namespace, RouteAccessRestrictions.BasicAuth auth, String authorization) {
    String credentials = credentials(authorization);
    int colon = credentials.indexOf(':');
    HtpasswdHash hash = colon < 0 ? null : auth.users().get(credentials.substring(0, colon));
    if (hash == null) {
      return CompletableFuture.completedFuture(false);
    }
    byte[] password = credentials.substring(colon + 1).getBytes(StandardCharsets.ISO_8859_1);
    String key = hash.cacheKey(password);
    return verified.contains(key)
        ? CompletableFuture.completedFuture(true)
        : workers.submit(namespace, () -> verified.contains(key) || verify(hash, password, key));
  }

  private static String credentials(String authorization) {
    Matcher basic = BASIC.matcher(authorization);
    return basic.matches() && basic.group(1).length() % 4 != 1
        ? new String(Base64.getDecoder().decode(basic.group(1)), StandardCharsets.ISO_8859_1)
        : "";
  }

  private boolean verify(HtpasswdHash hash, byte[] password, String key) {
    if (!hash.matches(password)) {
      return false;
    }
    if (verified.size() >= MAX_CACHED) {
      verified.clear();
    }
    verified.add(key);
    return true;
  }

  @Override
  public void close() {
    workers.close();
  }
}
