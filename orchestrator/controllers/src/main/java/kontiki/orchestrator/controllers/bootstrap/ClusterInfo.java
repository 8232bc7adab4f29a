package kontiki.orchestrator.controllers.bootstrap;

import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The {@code cluster-info} ConfigMap in {@code kube-public}, from which joining nodes discover the
 * API server's address and CA. Pure.
 */
public final class ClusterInfo {
  public static final String NAMESPACE = "kube-public";
  public static final String NAME = "cluster-info";

  /** The key of the signed content, a kubeconfig without credentials. */
  public static final String KUBECONFIG = "kubeconfig";

  /** The prefix of a signature's key, which is followed by the token ID. */
  public static final String SIGNATURE_PREFIX = "jws-kubeconfig-";

  private ClusterInfo() {}

  /** Returns the data with one signature per unexpired signing token, and no other signatures. */
  static Map<String, String> signed(
      Map<String, String> data, Collection<BootstrapToken> tokens, Instant now) {
    Map<String, String> signed = new LinkedHashMap<>(data);
    signed.keySet().removeIf(key -> key.startsWith(SIGNATURE_PREFIX));
    String content = data.get(KUBECONFIG);
    if (content != null) {
      tokens.stream()
          .filter(token -> token.usages().contains(BootstrapToken.SIGNING) && !token.isExpired(now))
          .forEach(token ->
              signed.put(
                  SIGNATURE_PREFIX + token.id(),
                  DetachedSignature.sign(content, token.id(), token.secret())));
    }
    return signed;
  }
}
