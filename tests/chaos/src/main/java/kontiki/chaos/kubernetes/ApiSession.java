package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import org.jspecify.annotations.Nullable;

/**
 * Sends steps to an API server without retries, records them, and classifies the outcome: a
 * rejected request did not take effect, while any other unsuccessful request may have. Thread-safe.
 */
final class ApiSession {
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_ANSWER_BYTES = 16 << 20;
  private static final int REFUSED = 400;
  private static final int NOT_FOUND = 404;
  private static final int FAILED = 500;
  private static final int LEASE_SECONDS = (int) Electors.LEASE_DURATION.toSeconds();

  private final ApiClient client;
  private final String namespace;
  private final HistoryFile history;
  private final Tally tally;

  /** The caller must close the client. */
  ApiSession(ApiClient client, String namespace, HistoryFile history, Tally tally) {
    this.client = client;
    this.namespace = namespace;
    this.history = history;
    this.tally = tally;
  }

  ApiClient client() {
    return client;
  }

  String namespace() {
    return namespace;
  }

  HistoryFile history() {
    return history;
  }

  /** Produces the outcome of a step. Server and network errors are returned, not thrown. */
  interface Work {
    Outcome result() throws InterruptedException;
  }

  Outcome call(ApiStep step) throws InterruptedException {
    return record(step, () -> execute(step));
  }

  /**
   * Records the step's invocation and return around the work. Each call gets its own process
   * number, because its outcome may be unknown.
   */
  Outcome record(ApiStep step, Work work) throws InterruptedException {
    int process = history.newProcess();
    history.append(new Event.Invoked(history.nanos(), process, new Operation.Api(step)));
    var outcome = work.result();
    history.append(new Event.Returned(history.nanos(), process, outcome));
    tally.count(outcome);
    return outcome;
  }

  private Outcome execute(ApiStep step) throws InterruptedException {
    var kind = Kind.of(step.key());
    String name = step.key().substring(step.key().indexOf('/') + 1);
    String path = kind.path(namespace);
    return switch (step) {
      case ApiStep.Get _ -> send("GET", path + "/" + name, null, ApiSession::read);
      case ApiStep.Create create ->
          send("POST", path, object(kind, name, create.value(), 0), ApiSession::written);
      case ApiStep.Update update ->
          send(
              "PUT",
              path + "/" + name,
              object(kind, name, update.value(), update.version()),
              ApiSession::written);
      case ApiStep.Delete delete ->
          send(
              "DELETE",
              path + "/" + name,
              JsonObject.of(
                  "preconditions",
                  JsonObject.of("resourceVersion", Long.toString(delete.version()))),
              _ ->
                  new Outcome.Deleted(
                      delete.version(), new Observation.Present("", delete.version())));
      case ApiStep.List _ -> send("GET", path, null, ApiSession::listed);
      case ApiStep.Settle _, ApiStep.Ask _ ->
          throw new IllegalArgumentException("not a single API request: " + step);
    };
  }

  private static JsonObject object(Kind kind, String name, String value, long version) {
    var object = kind.object(name, value, version);
    if (kind == Kind.LEASE) {
      // Write the same fields as client-go, so that other clients can read the Lease.
      object.put(
          "spec",
          JsonObject.of(
              "holderIdentity",
              value.split(" ", 2)[0],
              "leaseDurationSeconds",
              LEASE_SECONDS,
              "renewTime",
              "%1$tFT%1$tT.%1$tL000Z".formatted(Instant.now().atOffset(ZoneOffset.UTC))));
    }
    return object;
  }

  private interface Reader {
    Outcome outcome(JsonObject answer);
  }

  private Outcome send(String method, String path, @Nullable JsonObject body, Reader reader)
      throws InterruptedException {
    var request =
        (body == null
                ? ApiRequest.get(path)
                : ApiRequest.of(method, path, "application/json", Json.write(body)))
            .withTimeout(TIMEOUT);
    try (var answer = client.raw(request)) {
      byte[] bytes = answer.body().readNBytes(MAX_ANSWER_BYTES);
      int status = answer.status();
      if (status < REFUSED) {
        return reader.outcome(Json.parseObject(bytes));
      }
      if (status == NOT_FOUND && method.equals("GET")) {
        return new Outcome.Read(0, Observation.ABSENT);
      }
      String error = status + " " + ApiClient.refusal(status, bytes).getMessage();
      return status < FAILED ? new Outcome.Failed(error) : new Outcome.Unknown(error);
    } catch (ApiException | IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException();
      }
      String error = String.valueOf(e.getMessage());
      return neverSent(e) ? new Outcome.Failed(error) : new Outcome.Unknown(error);
    }
  }

  private static boolean neverSent(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof ConnectException) {
        return true;
      }
    }
    return false;
  }

  private static Outcome read(JsonObject object) {
    long version = Kind.version(object);
    return new Outcome.Read(version, new Observation.Present(Kind.value(object), version));
  }

  private static Outcome written(JsonObject object) {
    return new Outcome.Written(Kind.version(object));
  }

  private static Outcome listed(JsonObject list) {
    var versions = new TreeMap<String, Long>();
    for (var item : list.objects("items")) {
      versions.put(String.valueOf(item.stringAt("metadata", "name")), Kind.version(item));
    }
    String text =
        versions.entrySet().stream()
            .map(entry -> entry.getKey() + "@" + entry.getValue())
            .collect(Collectors.joining(" "));
    long revision = Kind.version(list);
    return new Outcome.Read(revision, new Observation.Present(text, revision));
  }
}
