package kontiki.orchestrator.apiserver.storage;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.StatusRequest;

/**
 * Asks each datastore endpoint for its status, which includes the alarms. It connects only on
 * demand, and reuses a result for a few seconds. Thread-safe.
 */
public final class DatastoreEndpointProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_RESULT_AGE = Duration.ofSeconds(5);

  private final List<URI> endpoints;
  private final Function<URI, ManagedChannel> connector;

  /** Callers wait for the one probe that is in progress. */
  private final ReentrantLock probing = new ReentrantLock();

  private List<String> problems = List.of();
  private long probedNanos;

  public DatastoreEndpointProbe(List<URI> endpoints, Function<URI, ManagedChannel> connector) {
    this.endpoints = List.copyOf(endpoints);
    this.connector = connector;
  }

  /** Returns for each endpoint why it is unhealthy, or an empty string. */
  public List<String> problems() {
    probing.lock();
    try {
      if (problems.isEmpty() || System.nanoTime() - probedNanos > MAX_RESULT_AGE.toNanos()) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
          var results =
              endpoints.stream()
                  .map(one -> CompletableFuture.supplyAsync(() -> probe(one), threads))
                  .toList();
          problems = results.stream().map(CompletableFuture::join).toList();
        }
        probedNanos = System.nanoTime();
      }
      return problems;
    } finally {
      probing.unlock();
    }
  }

  private String probe(URI endpoint) {
    ManagedChannel channel = connector.apply(endpoint);
    try {
      List<String> errors =
          MaintenanceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .status(StatusRequest.getDefaultInstance())
              .getErrorsList();
      return errors.isEmpty()
          ? ""
          : endpoint
              + " reports "
              + errors.stream().map(String::strip).collect(Collectors.joining(", "));
    } catch (StatusRuntimeException e) {
      // With etcd's authentication on, the status may need a role that this server does not have.
      return e.getStatus().getCode() == Status.Code.PERMISSION_DENIED
          ? ""
          : endpoint + " does not respond: " + e.getStatus().getCode();
    } finally {
      channel.shutdownNow();
    }
  }
}
