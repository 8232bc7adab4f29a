package kontiki.kvstore.cli.direct;

import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Makes unary calls over a single connection to the first reachable endpoint. Not thread-safe. */
public final class SingleConnectionKvClient implements AutoCloseable {
  private final List<URI> endpoints;
  private final @Nullable SSLContext context;
  private final Duration dialTimeout;
  private final Duration timeout;
  private @Nullable KvUnaryGrpcConnection connection;
  private @Nullable String token;

  /**
   * Creates a TLS client.
   *
   * @param endpoints at least one {@code https://HOST:PORT}
   * @throws IOException if a file cannot be read
   */
  public SingleConnectionKvClient(
      List<URI> endpoints, ClientTlsConfig certificates, Duration dialTimeout, Duration timeout)
      throws IOException {
    this.endpoints = endpoints;
    this.context = ClientTls.context(certificates);
    this.dialTimeout = dialTimeout;
    this.timeout = timeout;
  }

  /** Creates a plaintext client for at least one {@code http://HOST:PORT} endpoint. */
  public SingleConnectionKvClient(List<URI> endpoints, Duration dialTimeout, Duration timeout) {
    this.endpoints = endpoints;
    this.context = null;
    this.dialTimeout = dialTimeout;
    this.timeout = timeout;
  }

  /** Starts loading the TLS code in the background. */
  public static void warmUp() {
    ClientTls.warmUp();
  }

  /** Sets the auth token for subsequent calls, or null for none. */
  public void setToken(@Nullable String newToken) {
    token = newToken;
  }

  /** Makes a call, connecting first if necessary. Calls are never retried. */
  public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    KvUnaryGrpcConnection open = connection;
    if (open == null) {
      open = connect();
      connection = open;
    }
    return open.call(method, request, timeout, token);
  }

  private KvUnaryGrpcConnection connect() {
    StatusRuntimeException failure = null;
    for (URI endpoint : endpoints) {
      try {
        return KvUnaryGrpcConnection.open(endpoint, context, dialTimeout);
      } catch (StatusRuntimeException e) {
        failure = e;
      }
    }
    throw Objects.requireNonNull(failure, "no endpoint");
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
    }
  }
}
