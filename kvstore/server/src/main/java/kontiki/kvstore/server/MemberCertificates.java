package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import kontiki.kvstore.server.peer.PeerAddressVerifier;
import kontiki.kvstore.server.peer.PeerAddressVerifier.Mode;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads a member's certificates and rejects those that no peer or client would accept. */
final class MemberCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(MemberCertificates.class);

  private MemberCertificates() {}

  /** Returns the identity for client connections, or null if none uses TLS. */
  static @Nullable TlsIdentity forClients(EtcdConfig config, InstantSource clock)
      throws IOException {
    EtcdConfig.Certificates files = config.clients().tls();
    if (files == null) {
      return null;
    }
    if (files.isSelfSigned()) {
      List<String> hosts =
          Stream.concat(config.clients().listen().stream(), config.clients().advertise().stream())
              .map(url -> EndpointUrl.parse("--listen-client-urls", url))
              .map(url -> url.isUnixSocket() ? "localhost" : url.host())
              .distinct()
              .toList();
      SelfSignedCertificates.ensure(
          CertificateSet.STORE_CLIENT, files.chain(), files.key(), hosts, clock.instant());
    }
    return loadListener("client", files, clock);
  }

  /**
   * Returns the identity for connections to peers. Falls back to the listener's certificate if this
   * member would itself reject the peer client certificate.
   *
   * @param listener the result of {@link #forPeers}
   */
  static TlsIdentity forOutgoing(
      EtcdConfig.Certificates files, TlsIdentity listener, InstantSource clock) {
    EtcdConfig.Certificates outgoing = files.outgoing();
    if (outgoing == null) {
      return listener;
    }
    var fallback =
        new EtcdConfig.Certificates(
                files.chain(), files.key(), outgoing.trust(), outgoing.admission())
            .restrictedTo(files.parameters());
    if (!outgoing.equals(fallback)) {
      try {
        TlsIdentity identity = load("peer client", outgoing, clock);
        X509Certificate[] chain = identity.certificateChain().toArray(X509Certificate[]::new);
        listener.trustManager().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
        return identity;
      } catch (CertificateException | EtcdMemberStartException | PkiException e) {
        LOG.warn(
            "--peer-client-cert-file is not usable; using --peer-cert-file for connections to"
                + " peers: {}",
            e.getMessage());
      }
    }
    return files.trust() == null ? load("peer", fallback, clock) : listener;
  }

  static TlsIdentity forPeers(EtcdConfig.Certificates files, InstantSource clock)
      throws IOException {
    if (files.isSelfSigned()) {
      SelfSignedCertificates.ensure(
          CertificateSet.STORE_PEER, files.chain(), files.key(), List.of(), clock.instant());
    }
    return loadListener("peer", files, clock);
  }

  /**
   * Returns the check of the peers' addresses. The SANs of an unverified certificate prove nothing.
   */
  static PeerAddressVerifier addressVerifier(EtcdConfig config, DataDirectory directory)
      throws IOException {
    Mode mode =
        switch (config.peers().sanCheck()) {
          case SKIP -> Mode.SKIP;
          case ENFORCE -> Mode.REJECT;
          case DEFAULT -> directory.verifiesPeerSans() ? Mode.REJECT : Mode.WARN;
        };
    return new PeerAddressVerifier(config.peers().tls().trust() == null ? Mode.SKIP : mode);
  }

  /** A TLS 1.2 suite works only with a server key of the type in its name. */
  private static TlsIdentity loadListener(
      String kind, EtcdConfig.Certificates files, InstantSource clock) {
    TlsIdentity identity = load(kind, files, clock);
    String algorithm = identity.certificateChain().getFirst().getPublicKey().getAlgorithm();
    String needed = algorithm.startsWith("RSA") ? "_RSA_" : "_ECDSA_";
    TlsParameters allowed = files.parameters();
    if (allowed.protocols().contains(TlsParameters.TLS_1_2)
        && allowed.cipherSuites().stream().noneMatch(suite -> suite.contains(needed))) {
      LOG.warn(
          "--cipher-suites has no suite for the {} key of {}, so TLS 1.2 is disabled and {}: add a"
              + " TLS_ECDHE{}* suite",
          algorithm,
          files.chain(),
          allowed.protocols().contains(TlsParameters.TLS_1_3)
              ? kind + "s need TLS 1.3"
              : "no " + kind + " can connect",
          needed);
    }
    return identity;
  }

  /**
   * @param kind such as "client" or "peer", for messages
   * @throws EtcdMemberStartException if the certificate has expired or is not yet valid
   */
  static TlsIdentity load(String kind, EtcdConfig.Certificates files, InstantSource clock) {
    Path trust = files.trust();
    TlsIdentity identity =
        trust == null
            ? TlsIdentity.withoutVerification(files.chain(), files.key())
            : TlsIdentity.load(files.admission(), files.chain(), files.key(), trust);
    X509Certificate leaf = identity.certificateChain().getFirst();
    String description = "the " + kind + " certificate " + files.chain();
    try {
      leaf.checkValidity(Date.from(clock.instant()));
    } catch (CertificateExpiredException e) {
      throw new EtcdMemberStartException(
          description + " expired on " + leaf.getNotAfter().toInstant() + "; renew it", e);
    } catch (CertificateNotYetValidException e) {
      throw new EtcdMemberStartException(
          "%s is not valid until %s; check the system clock"
              .formatted(description, leaf.getNotBefore().toInstant()),
          e);
    }
    // Peers present certificates like this one, whereas clients may have a CA of their own.
    if (trust != null && !kind.equals("client") && !isIssuedByTrustedCa(identity)) {
      LOG.warn(
          "{} was issued by {}, which is not in {}: peers with the same CA file will reject it",
          description,
          leaf.getIssuerX500Principal(),
          trust);
    }
    return identity.restrictedTo(files.parameters());
  }

  /** Assumes that a chain with intermediate CAs leads to a trusted one. */
  private static boolean isIssuedByTrustedCa(TlsIdentity identity) {
    List<X509Certificate> chain = identity.certificateChain();
    return chain.size() > 1
        || identity.trustAnchors().stream()
            .anyMatch(ca ->
                ca.getSubjectX500Principal().equals(chain.getFirst().getIssuerX500Principal()));
  }
}
