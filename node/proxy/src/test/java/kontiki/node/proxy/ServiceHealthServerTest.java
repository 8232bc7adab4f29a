package kontiki.node.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.node.proxy.ServiceHealthServer.ServiceHealth;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServiceHealthServerTest {
  private final AtomicBoolean isHealthy = new AtomicBoolean(true);
  private final ServiceHealthServer checks = new ServiceHealthServer(isHealthy::get);

  @AfterEach
  void tearDown() throws IOException {
    checks.apply(new TreeMap<>());
  }

  private static <T> T read(Class<T> type, String json) {
    return Json.read(json.replace('\'', '"').getBytes(UTF_8), type);
  }

  private static String probe(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(10_000);
      socket
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: n\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void ignoresTerminatingEndpoints() {
    Service service =
        read(
            Service.class,
            """
            {'metadata': {'namespace': 'default', 'name': 'web'}, 'spec':
              {'clusterIP': '10.96.0.9', 'ports': [{'port': 80}], 'healthCheckNodePort': 31000}}
            """);
    EndpointSlice slice =
        read(
            EndpointSlice.class,
            """
            {'metadata': {'namespace': 'default', 'labels': {'kubernetes.io/service-name': 'web'}},
              'addressType': 'IPv4', 'ports': [{'port': 8080}],
              'endpoints': [{'addresses': ['10.244.0.2'], 'nodeName': 'n',
                'conditions': {'ready': false, 'serving': true, 'terminating': true}}]}
            """);
    assertThat(ServiceHealthServer.of(List.of(service), List.of(slice), "n"))
        .containsEntry(31000, new ServiceHealth("default", "web", 0));
  }

  @Test
  void eachPortReportsServiceAndProxyHealth() throws IOException {
    SortedMap<Integer, ServiceHealth> wanted = new TreeMap<>();
    try (ServerSocket one = new ServerSocket(0);
        ServerSocket other = new ServerSocket(0)) {
      ServerSocket higher = one.getLocalPort() > other.getLocalPort() ? one : other;
      wanted.put(
          Math.min(one.getLocalPort(), other.getLocalPort()),
          new ServiceHealth("default", "idle", 0));
      wanted.put(higher.getLocalPort(), new ServiceHealth("default", "web", 2));
      higher.close();
      Throwable taken = catchThrowable(() -> checks.apply(wanted));
      assertThat(probe(wanted.lastKey())).contains(" 200 ", "\"localEndpoints\":2");
      assertThat(taken).hasMessageContaining("default/idle");
    }
    checks.apply(wanted);
    assertThat(probe(wanted.firstKey())).contains(" 503 ", "\"serviceProxyHealthy\":true");
    isHealthy.set(false);
    assertThat(probe(wanted.lastKey())).contains(" 503 ", "\"serviceProxyHealthy\":false");
  }
}
