/** etcd's JSON gateway, which exposes the gRPC services to plain HTTP clients. */
@NullMarked
package kontiki.kvstore.server.gateway;

import org.jspecify.annotations.NullMarked;
