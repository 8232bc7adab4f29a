package kontiki.e2e.kubelet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import kontiki.e2e.fixture.BackgroundProcess;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Testbed;
import tools.jackson.databind.JsonNode;

/**
 * Sends API requests from the test's JVM, which is outside the test network, through {@code kubectl
 * proxy} on a Unix socket. Thread-safe; an interrupt cancels a request.
 */
final class ApiProxy {
  private static final String PROXY =
      "\"$0\" --kubeconfig \"$1/kubeconfig\" proxy --server \"$2\" --unix-socket \"$1/api.sock\" &"
          + " cat; kill $!";

  private final Path socket;

  record Response(int code, String body) {
    JsonNode json() {
      if (code / 100 != 2) {
        throw new AssertionError("the API server responded with " + this);
      }
      return Documents.json(body);
    }
  }

  /** A response whose body is still arriving. */
  record Stream(int code, BufferedReader body) {
    Response readAll() {
      try (body) {
        StringWriter text = new StringWriter();
        body.transferTo(text);
        return new Response(code, text.toString());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  ApiProxy(Testbed testbed, Host controlPlane) {
    Path directory = testbed.directory();
    socket = directory.resolve("api.sock");
    LocalCommands.run(
            Host.DEFAULT_TIMEOUT,
            controlPlane.read(Host.DATA_DIR + "/admin.kubeconfig"),
            List.of("tee", directory + "/kubeconfig"))
        .succeeds();
    String kubectl = System.getenv().getOrDefault("KUBECTL", "kubectl");
    String server = "https://" + controlPlane.address() + ":6443";
    testbed
        .closeAfterTest(
            new BackgroundProcess(
                directory.resolve("proxy.log"),
                testbed.network().enter("sh", "-c", PROXY, kubectl, directory.toString(), server)))
        .awaitReady(60, () -> LocalCommands.run("test", "-S", socket.toString()).succeeds());
  }

  Response get(String path) {
    return send("GET", path, "");
  }

  Response send(String method, String path, Object body) {
    return open(method, path, body).readAll();
  }

  /** Returns once the headers have arrived. With HTTP/1.0, the body is not chunked. */
  Stream open(String method, String path, Object body) {
    String type = method.equals("PATCH") ? "strategic-merge-patch+json" : "json";
    String request =
        "%s /api/v1/%s HTTP/1.0\r\nHost: localhost\r\nContent-Type: application/%s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(method, path, type, body.toString().getBytes(UTF_8).length, body);
    try {
      SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
      Channels.newOutputStream(channel).write(request.getBytes(UTF_8));
      var reader =
          new BufferedReader(new InputStreamReader(Channels.newInputStream(channel), UTF_8));
      String line = reader.readLine();
      int code = Integer.parseInt(line.split(" ", 3)[1]);
      while (!line.isEmpty()) {
        line = reader.readLine();
      }
      return new Stream(code, reader);
    } catch (IOException e) {
      throw new UncheckedIOException(method + " " + path, e);
    }
  }
}
