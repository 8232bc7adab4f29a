/** The server side of gRPC calls, and the endpoint resolver of clients. Not public API. */
@NullMarked
package kontiki.pki.transport.internal.grpc;

import org.jspecify.annotations.NullMarked;
