package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import kontiki.pki.transport.internal.bench.ProgressReporter;

/** Sends the benchmark's requests to one server. Thread-safe. */
record BenchRequestSender(BenchmarkedApiServer server, BenchObjectFactory objects) {

  /** Returns the name of a preloaded object. */
  static String preloadedName(long number) {
    return "loaded-" + number;
  }

  long create(int client, String name, long number) throws IOException, InterruptedException {
    byte[] body = objects.encode(name, number, "new");
    return server.send(
        client, writeRequest(server.path(objects)).POST(BodyPublishers.ofByteArray(body)).build());
  }

  /** Replaces a preloaded object unconditionally. */
  long update(int client, long object, String stamp) throws IOException, InterruptedException {
    String name = preloadedName(object);
    byte[] body = objects.encode(name, object, stamp);
    return server.send(
        client,
        writeRequest(server.path(objects) + "/" + name)
            .PUT(BodyPublishers.ofByteArray(body))
            .build());
  }

  long get(int client, long object) throws IOException, InterruptedException {
    return server.send(
        client, readRequest(server.path(objects) + "/" + preloadedName(object)).build());
  }

  /** Lists the objects. The query string has no leading question mark. */
  long list(int client, String query, boolean gzip) throws IOException, InterruptedException {
    HttpRequest.Builder request = readRequest(server.path(objects) + "?" + query);
    return server.send(
        client, (gzip ? request.header("Accept-Encoding", "gzip") : request).build());
  }

  private HttpRequest.Builder readRequest(String path) throws IOException {
    return server.request(path).header("Accept", objects.contentType());
  }

  private HttpRequest.Builder writeRequest(String path) throws IOException {
    return readRequest(path).header("Content-Type", objects.contentType());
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
