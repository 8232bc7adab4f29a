package kontiki.orchestrator.apiserver.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that shares one API server among all test classes. A test with an {@link
 * ApiFixture} parameter gets its own namespace. No controllers run, so only the API server's own
 * behavior is checked.
 */
final class ApiServerExtension implements ParameterResolver {
  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(ApiServerExtension.class);

  private static final class RunningServer implements AutoCloseable {
    final Path directory;
    final MemoryStorage storage = new MemoryStorage();
    final TestApiServer server;
    final TestClient client;
    final AtomicInteger namespaces = new AtomicInteger();

    RunningServer() {
      try {
        directory = Files.createTempDirectory("kontiki-conformance");
        server = TestApiServer.start(directory, EtcdProcess.createPki(directory), storage);
        client = new TestClient(server);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    ApiFixture api() throws IOException, InterruptedException {
      String namespace = "conformance-" + namespaces.incrementAndGet();
      ApiFixture api = new ApiFixture(server, storage, client, directory, namespace);
      api.create("/api/v1/namespaces", "'metadata':{'name':'%s'}".formatted(namespace));
      api.create(
          "/api/v1/namespaces/" + namespace + "/serviceaccounts", "'metadata':{'name':'default'}");
      return api;
    }

    @Override
    public void close() throws IOException {
      client.close();
      server.close();
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == ApiFixture.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    RunningServer running =
        context
            .getRoot()
            .getStore(STORE)
            .getOrComputeIfAbsent(
                RunningServer.class, _ -> new RunningServer(), RunningServer.class);
    try {
      return running.api();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
