/** The grpc-java server adapter and the endpoint resolver. Not public API. */
@NullMarked
package kontiki.pki.transport.internal.grpc;

import org.jspecify.annotations.NullMarked;
