package kontiki.pki.ca;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The result of a TLS handshake with a server, made without a client certificate. No application
 * data is sent. Immutable.
 *
 * @param askedFor the CAs that the server accepts for client certificates; empty if it requests
 *     none
 */
record ShownServer(
    String host, String protocol, List<X509Certificate> chain, List<String> askedFor) {
  static final Duration PATIENCE = Duration.ofSeconds(10);

  /**
   * Connects to the server and records the handshake.
   *
   * @param patience the connect and read timeout
   * @throws PkiException if the server is unreachable or does not speak TLS; the message says which
   */
  static ShownServer at(String host, int port, Duration patience) {
    String where = host + ":" + port;
    int millis = (int) patience.toMillis();
    Looking looking = new Looking();
    String protocol = "TLS";
    try (Socket plain = new Socket()) {
      plain.setSoTimeout(millis);
      connect(plain, new InetSocketAddress(host, port), millis);
      try (SSLSocket socket = looking.over(plain, host, port)) {
        socket.startHandshake();
        protocol = socket.getSession().getProtocol();
      }
    } catch (SSLException refused) {
      // A server may abort the handshake over the missing client certificate after sending its own.
      if (looking.chain.isEmpty()) {
        throw new PkiException(where + ": does not speak TLS: " + refused.getMessage(), refused);
      }
    } catch (IOException silent) {
      if (looking.chain.isEmpty()) {
        throw new PkiException(
            where
                + ": accepts connections but does not respond to the TLS handshake: "
                + silent.getMessage(),
            silent);
      }
    }
    return new ShownServer(host, protocol, List.copyOf(looking.chain), looking.askedFor);
  }

  private static void connect(Socket plain, InetSocketAddress server, int millis) {
    try {
      plain.connect(server, millis);
    } catch (IOException unreachable) {
      String why = server.isUnresolved() ? "unknown host" : unreachable.getMessage();
      throw new PkiException(
          server.getHostString() + ":" + server.getPort() + ": cannot be reached: " + why,
          unreachable);
    }
  }

  /** Returns why a client that trusts the set would reject this server; empty if it would not. */
  Optional<String> refusal(KnownSets sets, CertificateSet set, Instant now) {
    X509Certificate own = chain.getFirst();
    return sets.refusal(set, chain, now)
        .or(() ->
            Chains.purposes(own).isEmpty() || Chains.purposes(own).contains(Chains.SERVER_AUTH)
                ? Optional.empty()
                : Optional.of("it is not a server certificate"))
        .or(() ->
            HostNames.isGoodFor(own, host)
                ? Optional.empty()
                : Optional.of("it is not valid for " + host));
  }

  /** Accepts any server in order to record its chain, and presents no client certificate. */
  private static final class Looking implements X509TrustManager, X509KeyManager {
    private static final String[] NO_ALIAS = {};
    private static final X509Certificate[] NOBODY = {};

    private final List<X509Certificate> chain = new ArrayList<>();
    private final List<String> askedFor = new ArrayList<>();

    SSLSocket over(Socket plain, String host, int port) throws IOException {
      try {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {this}, new TrustManager[] {this}, null);
        return (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("TLS is not available in this JDK", e);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] shown, String type) {
      chain.addAll(Arrays.asList(shown));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] shown, String type) {
      throw new IllegalStateException("not supported on the client side");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return NOBODY;
    }

    @Override
    public @Nullable String chooseClientAlias(
        String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
      for (Principal issuer : issuers == null ? new Principal[0] : issuers) {
        if (!askedFor.contains(issuer.getName())) {
          askedFor.add(issuer.getName());
        }
      }
      return null;
    }

    @Override
    public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
      return NO_ALIAS;
    }

    @Override
    public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
      return NO_ALIAS;
    }

    @Override
    public @Nullable String chooseServerAlias(
        String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return null;
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
      return null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
      return null;
    }
  }
}
