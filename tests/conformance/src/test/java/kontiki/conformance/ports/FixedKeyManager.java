package kontiki.conformance.ports;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A key manager that presents the same certificate, or none, regardless of what the server
 * requests.
 */
final class FixedKeyManager extends X509ExtendedKeyManager {
  static final FixedKeyManager NONE = new FixedKeyManager(null, null);

  private static final String ALIAS = "this";

  private final X509Certificate[] chain;
  private final PrivateKey key;

  FixedKeyManager(X509Certificate[] chain, PrivateKey key) {
    this.chain = chain;
    this.key = key;
  }

  @Override
  public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine runtime) {
    return key == null ? null : ALIAS;
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return key == null ? null : ALIAS;
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return key == null ? null : new String[] {ALIAS};
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return chain;
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key;
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return null;
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return null;
  }
}
