package kontiki.node.cri;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import kontiki.node.cri.pb.ContentGrpc;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.cri.pb.Ingest;
import kontiki.node.cri.pb.ListIngestsRequest;
import kontiki.node.cri.pb.SnapshotUsage;

/**
 * Waits for an image pull for as long as containerd downloads or unpacks anything; containerd 1.6
 * itself would wait forever for a registry that hangs. containerd does not say which pull a layer
 * belongs to, so a stalled pull is cancelled only once the others have finished. With other
 * container runtimes it never cancels a pull. Thread-safe.
 */
final class PullWatchdog {
  private static final int CHECKS_PER_TIMEOUT = 6;

  private record Progress(Set<Ingest> downloads, Map<String, SnapshotUsage> unpacking) {}

  private final ManagedChannel channel;
  private final Supplier<List<FilesystemUsage>> imageFilesystems;
  private final Duration timeout;

  PullWatchdog(
      ManagedChannel channel, Supplier<List<FilesystemUsage>> imageFilesystems, Duration timeout) {
    this.channel = channel;
    this.imageFilesystems = imageFilesystems;
    this.timeout = timeout;
  }

  /**
   * Waits for the pull and returns its result. Interrupting the thread cancels the pull.
   *
   * @throws StatusRuntimeException if it fails, stalls or is cancelled
   */
  <T> T await(Future<T> pull) {
    Optional<Progress> last = Optional.empty();
    try {
      for (int unchanged = 0; unchanged < CHECKS_PER_TIMEOUT; ) {
        try {
          return pull.get(timeout.toNanos() / CHECKS_PER_TIMEOUT, TimeUnit.NANOSECONDS);
        } catch (TimeoutException running) {
          Optional<Progress> now = progress();
          unchanged = now.isPresent() && now.equals(last) ? unchanged + 1 : 0;
          last = now;
        }
      }
      throw Status.DEADLINE_EXCEEDED
          .withDescription(
              "the pull made no progress for %d s: check that this node can reach the registry, and its mirror or HTTP proxy if it has one"
                  .formatted(timeout.toSeconds()))
          .asRuntimeException();
    } catch (ExecutionException failed) {
      throw Status.fromThrowable(failed).asRuntimeException();
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withDescription("the pull was cancelled").asRuntimeException();
    } finally {
      pull.cancel(true);
    }
  }

  /** Returns empty if the runtime is not containerd, or a layer completed during the check. */
  private Optional<Progress> progress() {
    try {
      List<Ingest> downloads =
          ContentGrpc.newBlockingStub(channel)
              .withInterceptors(ContainerdSnapshotClient.criNamespace())
              .withDeadlineAfter(CriConnection.QUERY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .listStatuses(ListIngestsRequest.getDefaultInstance())
              .getStatusesList();
      String snapshotter = ContainerdSnapshotClient.snapshotter(imageFilesystems.get());
      return Optional.of(
          new Progress(
              Set.copyOf(downloads),
              new ContainerdSnapshotClient(channel).unpackingLayers(snapshotter)));
    } catch (StatusRuntimeException | CriException unknown) {
      return Optional.empty();
    }
  }
}
