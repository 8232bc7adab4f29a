package kontiki.node.gateway.wire;

import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.TlsServer;

/** Stands in for a pod: a plaintext HTTP/1.1, HTTP/2 and gRPC server. */
record TestBackendServer(TlsServer server) implements AutoCloseable {
  static TestBackendServer of(HttpHandler handler) throws IOException {
    return new TestBackendServer(TlsServer.builder().listenPlain(anyPort()).http(handler).start());
  }

  static TestBackendServer of(ServerServiceDefinition service) throws IOException {
    return new TestBackendServer(
        TlsServer.builder().listenPlain(anyPort()).grpc(List.of(service)).start());
  }

  static InetSocketAddress anyPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  InetSocketAddress address() {
    return server.addresses().getFirst();
  }

  /** Returns a backend with these pods as its endpoints. */
  static RouteBackend service(InetSocketAddress... pods) {
    return new RouteBackend("default/web:80", false, Optional.empty(), List.of(pods), 503, "");
  }

  @Override
  public void close() {
    server.close();
  }
}
