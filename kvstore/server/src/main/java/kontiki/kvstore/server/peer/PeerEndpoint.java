package kontiki.kvstore.server.peer;

import java.net.SocketAddress;
import java.util.List;
import kontiki.pki.transport.TlsIdentity;

/** The listener for other members: its addresses, its TLS identity, and its check of their SANs. */
public record PeerEndpoint(
    List<SocketAddress> listen, TlsIdentity identity, PeerAddressVerifier addresses) {}
