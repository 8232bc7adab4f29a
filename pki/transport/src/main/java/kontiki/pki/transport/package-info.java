/**
 * The HTTP and gRPC stack with mutual TLS: reloadable identities, the server (HTTP/1.1, HTTP/2 and
 * gRPC on one port) and the clients.
 */
@NullMarked
package kontiki.pki.transport;

import org.jspecify.annotations.NullMarked;
