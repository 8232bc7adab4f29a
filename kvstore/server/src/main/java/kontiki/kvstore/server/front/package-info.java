/** The client-facing API: the etcd v3 services, gRPC health and HTTP endpoints. */
@NullMarked
package kontiki.kvstore.server.front;

import org.jspecify.annotations.NullMarked;
