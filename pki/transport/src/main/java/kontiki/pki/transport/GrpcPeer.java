package kontiki.pki.transport;

import io.grpc.Attributes;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import kontiki.pki.transport.internal.tls.PeerCertificateCheck;

/**
 * The caller of a gRPC method. An interceptor reads {@link #ATTRIBUTE} from {@code
 * ServerCall.getAttributes()}.
 *
 * @param address the caller's address
 * @param certificates the caller's verified chain, leaf first; empty if it presented none
 */
public record GrpcPeer(InetSocketAddress address, List<X509Certificate> certificates) {
  public static final Attributes.Key<GrpcPeer> ATTRIBUTE = Attributes.Key.create("kontiki-peer");

  public GrpcPeer {
    certificates = List.copyOf(certificates);
  }

  /** Returns the common name of the caller's certificate; empty if there is none. */
  public String commonName() {
    return certificates.isEmpty() ? "" : PeerCertificateCheck.commonName(certificates.getFirst());
  }
}
