package kontiki.bench.api;

import java.io.IOException;
import kontiki.bench.ProgressReporter;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;

/** Sends the benchmark's requests to one server. Thread-safe. */
record BenchRequestSender(BenchmarkedApiServer server, BenchObjectFactory objects) {

  /** Returns the name of a preloaded object. */
  static String preloadedName(long number) {
    return "loaded-" + number;
  }

  long create(int client, String name, long number) throws IOException, InterruptedException {
    byte[] body = objects.encode(name, number, "new");
    return server.send(client, request("POST", "", body));
  }

  /** Replaces a preloaded object unconditionally. */
  long update(int client, long object, String stamp) throws IOException, InterruptedException {
    String name = preloadedName(object);
    byte[] body = objects.encode(name, object, stamp);
    return server.send(client, request("PUT", "/" + name, body));
  }

  long get(int client, long object) throws IOException, InterruptedException {
    return server.send(client, request("GET", "/" + preloadedName(object), null));
  }

  /** Lists the objects. The query string has no leading question mark. */
  long list(int client, String query, boolean gzip) throws IOException, InterruptedException {
    ApiRequest request = request("GET", "?" + query, null);
    return server.send(client, gzip ? request.withHeader("Accept-Encoding", "gzip") : request);
  }

  private ApiRequest request(String method, String suffix, byte @Nullable [] body) {
    String type = objects.contentType();
    Headers headers =
        body == null
            ? Headers.of("Accept", type)
            : Headers.of("Accept", type, "Content-Type", type);
    return new ApiRequest(
        method, server.path(objects) + suffix, headers, body, BenchmarkedApiServer.REQUEST_TIMEOUT);
  }

  /** Creates the objects {@code loaded-0}, {@code loaded-1} and so on. */
  void preload(long count, ProgressReporter progress) throws IOException, InterruptedException {
    progress.begin("loading " + count + " objects into " + server.name());
    ApiRoundResult loading =
        ClosedLoopClients.run(
            server,
            ApiRequestWorkload.LOADERS,
            new ApiWorkload.Limits(ApiBenchOptions.MAX_SECONDS, count),
            (client, number) -> create(client, preloadedName(number), number),
            progress);
    if (loading.failed() > 0) {
      throw new IOException(server.name() + ": cannot preload all objects: " + loading.errors());
    }
  }
}
