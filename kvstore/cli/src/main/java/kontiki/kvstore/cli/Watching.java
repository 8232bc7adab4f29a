package kontiki.kvstore.cli;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchProgressRequest;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.pki.ca.TerminalWriter;
import org.jspecify.annotations.Nullable;

/**
 * Runs one watch, prints its events and optionally runs a command for each. Resumes after a lost
 * connection. Several watches can share an output, because each response is printed atomically.
 * {@link #askProgress} may be called from any thread.
 */
final class Watching {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final long MILLIS_BETWEEN_CONNECTIONS = 200;

  /**
   * The watch to run.
   *
   * @param request its start revision is the first one to deliver, or 0 to start now
   * @param command the command to run for each event, or empty for none
   */
  record Wish(WatchCreateRequest request, List<String> command) {}

  private final Wish wish;
  private final Printer printer;
  private final Output out;
  private long next;

  /** The open stream, or null while it cannot be written to. Guarded by this. */
  private @Nullable BlockingClientCall<WatchRequest, WatchResponse> current;

  Watching(Wish wish, Printer printer, Output out) {
    this.wish = wish;
    this.printer = printer;
    this.out = out;
    this.next = wish.request().getStartRevision();
  }

  /** Runs until it throws. */
  void run(Channel channel) throws InterruptedException {
    var metadata = new Metadata();
    metadata.put(HAS_LEADER, "true");
    var stub =
        WatchGrpc.newBlockingV2Stub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
    while (true) {
      follow(stub.watch());
      TimeUnit.MILLISECONDS.sleep(MILLIS_BETWEEN_CONNECTIONS);
    }
  }

  /** Reads the stream, and returns if the connection was lost and the watch can be resumed. */
  private void follow(BlockingClientCall<WatchRequest, WatchResponse> stream)
      throws InterruptedException {
    try {
      var create = wish.request().toBuilder().setStartRevision(next).build();
      stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
      goOn(stream);
      for (var response = stream.read(); response != null; response = stream.read()) {
        show(response);
      }
    } catch (StatusException e) {
      if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
        throw new KvFailure(KvFailure.Exit.ERROR, KvFailure.text(e.getStatus()), e);
      }
    } finally {
      goOn(null);
      stream.cancel("watch closed", null);
    }
  }

  private synchronized void goOn(@Nullable BlockingClientCall<WatchRequest, WatchResponse> stream) {
    current = stream;
  }

  /**
   * Requests a progress notification, which is printed when it arrives. Does nothing while
   * disconnected.
   */
  synchronized void askProgress() throws InterruptedException {
    var stream = current;
    if (stream == null) {
      return;
    }
    try {
      stream.write(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    } catch (StatusException e) {
      // The reader thread sees the same error and reconnects.
      return;
    }
  }

  private void show(WatchResponse response) throws InterruptedException {
    long reached = response.getHeader().getRevision();
    if (response.getCreated() && !response.getCanceled()) {
      next = next == 0 ? reached + 1 : next;
      return;
    }
    synchronized (out) {
      if (response.getEventsCount() == 0 && !response.getCanceled()) {
        out.line("progress notify: " + reached);
      }
      printer.watch(response);
      out.flush();
    }
    if (response.getCanceled()) {
      String reason =
          response.getCompactRevision() > 0
              ? "etcdserver: mvcc: required revision has been compacted"
              : response.getCancelReason();
      System.err.println("watch was canceled (" + TerminalWriter.escape(reason) + ")");
      throw new KvFailure(KvFailure.Exit.INTERRUPTED, "watch is canceled by the server");
    }
    if (!wish.command().isEmpty()) {
      for (Event event : response.getEventsList()) {
        execute(event, reached);
      }
    }
    next = Math.max(next, reached + 1);
  }

  /** Runs the command with the event in etcdctl's environment variables, quoted as in Go. */
  private void execute(Event event, long revision) throws InterruptedException {
    var builder =
        new ProcessBuilder(wish.command())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(ProcessBuilder.Redirect.INHERIT)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    var environment = builder.environment();
    environment.put("ETCD_WATCH_REVISION", Long.toString(revision));
    environment.put("ETCD_WATCH_EVENT_TYPE", GoText.quote(event.getType().name()));
    environment.put("ETCD_WATCH_KEY", GoText.quote(event.getKv().getKey()));
    environment.put("ETCD_WATCH_VALUE", GoText.quote(event.getKv().getValue()));
    String problem;
    try {
      int code = builder.start().waitFor();
      problem = code == 0 ? "" : "exit status " + code;
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    if (!problem.isEmpty()) {
      String words =
          wish.command().stream().map(GoText::quote).collect(Collectors.joining(" ", "[", "]"));
      throw new KvFailure(KvFailure.Exit.ERROR, "command " + words + " error (" + problem + ")");
    }
  }
}
