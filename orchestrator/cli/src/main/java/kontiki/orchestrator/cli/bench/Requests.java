package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;

/** Sends the benchmark's requests to one server. Thread-safe. */
record Requests(Server server, Objects objects) {

  /** Returns the name of a preloaded object. */
  static String loaded(long number) {
    return "loaded-" + number;
  }

  long create(int client, String name, long number) throws IOException, InterruptedException {
    byte[] body = objects.encode(name, number, "new");
    return server.send(
        client, written(server.path(objects)).POST(BodyPublishers.ofByteArray(body)).build());
  }

  /** Replaces a preloaded object unconditionally. */
  long update(int client, long object, String stamp) throws IOException, InterruptedException {
    String name = loaded(object);
    byte[] body = objects.encode(name, object, stamp);
    return server.send(
        client,
        written(server.path(objects) + "/" + name).PUT(BodyPublishers.ofByteArray(body)).build());
  }

  long get(int client, long object) throws IOException, InterruptedException {
    return server.send(client, read(server.path(objects) + "/" + loaded(object)).build());
  }

  /**
   * Lists the objects.
   *
   * @param query the query string, without the question mark
   */
  long list(int client, String query, boolean gzip) throws IOException, InterruptedException {
    HttpRequest.Builder request = read(server.path(objects) + "?" + query);
    return server.send(
        client, (gzip ? request.header("Accept-Encoding", "gzip") : request).build());
  }

  private HttpRequest.Builder read(String path) throws IOException {
    return server.request(path).header("Accept", objects.contentType());
  }

  private HttpRequest.Builder written(String path) throws IOException {
    return read(path).header("Content-Type", objects.contentType());
  }

  /** Creates the objects {@code loaded-0}, {@code loaded-1} and so on. */
  void load(long count, Progress progress) throws IOException, InterruptedException {
    progress.begin("loading " + count + " objects into " + server.name());
    Round loading =
        Clients.run(
            server,
            RequestWorkload.LOADERS,
            new Workload.Limits(BenchOptions.MOST_SECONDS, count),
            (client, number) -> create(client, loaded(number), number),
            progress);
    if (loading.failed() > 0) {
      throw new IOException(server.name() + ": cannot preload all objects: " + loading.errors());
    }
  }
}
