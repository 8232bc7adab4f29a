package kontiki.orchestrator.apiserver.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.RealEtcd;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that shares one API server among all test classes. A test with an {@link Api}
 * parameter gets its own namespace. No controllers run, so only the API server's own behavior is
 * checked.
 */
final class ConformanceServer implements ParameterResolver {
  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(ConformanceServer.class);

  private static final class Running implements AutoCloseable {
    final Path folder;
    final MemoryStorage storage = new MemoryStorage();
    final TestApiServer server;
    final TestClient client;
    final AtomicInteger namespaces = new AtomicInteger();

    Running() {
      try {
        folder = Files.createTempDirectory("kontiki-conformance");
        server = TestApiServer.start(folder, RealEtcd.makePki(folder), storage);
        client = new TestClient(server);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    Api api() throws IOException, InterruptedException {
      String namespace = "conformance-" + namespaces.incrementAndGet();
      Api api = new Api(server, storage, client, folder, namespace);
      api.create("/api/v1/namespaces", "'metadata':{'name':'%s'}".formatted(namespace));
      api.create(
          "/api/v1/namespaces/" + namespace + "/serviceaccounts", "'metadata':{'name':'default'}");
      return api;
    }

    @Override
    public void close() throws IOException {
      client.close();
      server.close();
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Api.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Running running =
        context
            .getRoot()
            .getStore(STORE)
            .getOrComputeIfAbsent(Running.class, _ -> new Running(), Running.class);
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
