package kontiki.node.kubelet.server;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory API server that also reviews tokens: {@code token-of-NAME} authenticates as the
 * service account NAME, and any other token is invalid.
 */
final class FakeTokenReviewApi implements ApiTransport {
  private static final String PREFIX = "token-of-";

  private final MemoryApi api;

  /** The number of token reviews received. */
  final AtomicInteger reviews = new AtomicInteger();

  FakeTokenReviewApi(MemoryApi api) {
    this.api = api;
  }

  @Override
  public String server() {
    return api.server();
  }

  @Override
  public void close() {
    api.close();
  }

  @Override
  public Answer send(ApiRequest request) throws IOException {
    if (!request.path().endsWith("/tokenreviews")) {
      return api.send(request);
    }
    reviews.incrementAndGet();
    String token = Json.tree(request.body()).at("/spec/token").asString();
    Map<String, Object> status =
        token.startsWith(PREFIX)
            ? Map.of(
                "authenticated",
                true,
                "user",
                Map.of(
                    "username",
                    token.substring(PREFIX.length()),
                    "groups",
                    List.of("system:authenticated")))
            : Map.of("error", "unknown");
    return new Review(Map.of("status", status));
  }

  private record Review(Map<String, Object> content) implements Answer {
    @Override
    public int status() {
      return 201;
    }

    @Override
    public @Nullable String header(String name) {
      return null;
    }

    @Override
    public InputStream body() {
      return new ByteArrayInputStream(Json.write(content));
    }

    @Override
    public void close() {}
  }
}
