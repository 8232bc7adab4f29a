package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import kontiki.base.net.FailureCauses;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.workload.CallRecorder;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import org.jspecify.annotations.Nullable;

/**
 * Sends steps to an API server without retries, records them, and classifies the outcome: a
 * rejected request did not take effect, while any other unsuccessful request may have. Thread-safe.
 *
 * @param client the caller must close it
 */
record RecordingApiClient(
    ApiClient client, String namespace, HistoryFile history, CallRecorder recorder) {
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_RESPONSE_BYTES = 16 << 20;
  private static final int FIRST_CLIENT_ERROR = 400;
  private static final int NOT_FOUND = 404;
  private static final int FIRST_SERVER_ERROR = 500;
  private static final int LEASE_SECONDS = (int) LeaderElectionWorkload.LEASE_DURATION.toSeconds();

  /** Produces the outcome of a step. Server and network errors are returned, not thrown. */
  interface Work {
    OperationOutcome result() throws InterruptedException;
  }

  OperationOutcome call(ApiStep step) throws InterruptedException {
    return record(step, () -> execute(step));
  }

  /** Records the step's invocation and return around the work. */
  OperationOutcome record(ApiStep step, Work work) throws InterruptedException {
    int process = recorder.invoked(history, new ClientOperation.Api(step));
    var outcome = work.result();
    recorder.returned(history, process, outcome);
    return outcome;
  }

  private OperationOutcome execute(ApiStep step) throws InterruptedException {
    var kind = ChaosObjectKind.of(step.key());
    String name = step.key().substring(step.key().indexOf('/') + 1);
    String path = kind.path(namespace);
    return switch (step) {
      case ApiStep.Get _ -> send("GET", path + "/" + name, null, RecordingApiClient::read);
      case ApiStep.Create create ->
          send("POST", path, object(kind, name, create.value(), 0), RecordingApiClient::written);
      case ApiStep.Update update ->
          send(
              "PUT",
              path + "/" + name,
              object(kind, name, update.value(), update.version()),
              RecordingApiClient::written);
      case ApiStep.Delete delete ->
          send(
              "DELETE",
              path + "/" + name,
              JsonObject.of(
                  "preconditions",
                  JsonObject.of("resourceVersion", Long.toString(delete.version()))),
              _ ->
                  new OperationOutcome.Deleted(
                      delete.version(), new KeyObservation.Present("", delete.version())));
      case ApiStep.List _ -> send("GET", path, null, RecordingApiClient::listOutcome);
      case ApiStep.Settle _, ApiStep.Ask _, ApiStep.Recover _ ->
          throw new IllegalArgumentException("not a single API request: " + step);
    };
  }

  private static JsonObject object(ChaosObjectKind kind, String name, String value, long version) {
    var object = kind.object(name, value, version);
    if (kind == ChaosObjectKind.LEASE) {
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

  private OperationOutcome send(
      String method,
      String path,
      @Nullable JsonObject body,
      Function<JsonObject, OperationOutcome> reader)
      throws InterruptedException {
    var request =
        (body == null
                ? ApiRequest.get(path)
                : ApiRequest.of(method, path, "application/json", Json.write(body)))
            .withTimeout(TIMEOUT);
    try (var response = client.raw(request)) {
      byte[] bytes = response.body().readNBytes(MAX_RESPONSE_BYTES);
      int status = response.status();
      if (status < FIRST_CLIENT_ERROR) {
        return reader.apply(Json.parseObject(bytes));
      }
      if (status == NOT_FOUND && method.equals("GET")) {
        return new OperationOutcome.Read(0, KeyObservation.ABSENT);
      }
      String error = status + " " + ApiClient.exceptionFor(status, bytes).getMessage();
      return status < FIRST_SERVER_ERROR
          ? new OperationOutcome.Failed(error)
          : new OperationOutcome.Unknown(error);
    } catch (ApiException | IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException();
      }
      String error = String.valueOf(e.getMessage());
      return FailureCauses.include(e, ConnectException.class)
          ? new OperationOutcome.Failed(error)
          : new OperationOutcome.Unknown(error);
    }
  }

  private static OperationOutcome read(JsonObject object) {
    long version = ChaosObjectKind.version(object);
    return new OperationOutcome.Read(
        version, new KeyObservation.Present(ChaosObjectKind.value(object), version));
  }

  private static OperationOutcome written(JsonObject object) {
    return new OperationOutcome.Written(ChaosObjectKind.version(object));
  }

  private static OperationOutcome listOutcome(JsonObject list) {
    var versions = new TreeMap<String, Long>();
    for (var item : list.objects("items")) {
      versions.put(
          String.valueOf(item.stringAt("metadata", "name")), ChaosObjectKind.version(item));
    }
    String text =
        versions.entrySet().stream()
            .map(entry -> entry.getKey() + "@" + entry.getValue())
            .collect(Collectors.joining(" "));
    long revision = ChaosObjectKind.version(list);
    return new OperationOutcome.Read(revision, new KeyObservation.Present(text, revision));
  }
}
