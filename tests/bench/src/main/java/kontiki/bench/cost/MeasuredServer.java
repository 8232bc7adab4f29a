package kontiki.bench.cost;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import kontiki.base.files.DurableFiles;
import kontiki.base.time.Poller;
import org.jspecify.annotations.Nullable;

/** A single member in a child process, on loopback and in a temporary directory. */
final class MeasuredServer implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(40);
  private static final int MAX_IDLE_POLLS = 100;
  private static final long IDLE_NANOS_PER_POLL = POLL_INTERVAL.toNanos() / 20;

  /** What remains if a benchmark cannot clean up. */
  static final String LEFTOVERS =
      "its servers may still run, in temporary directories named kontiki-cost-*";

  final String name;
  final String peerUrl;
  final CostClient client;
  private final Path directory;
  private final List<String> arguments;
  private @Nullable Process started;

  /** Prepares to run the command, with etcd's flags appended. */
  MeasuredServer(String name, List<String> command) throws IOException {
    this.name = name;
    String clientUrl;
    try (var first = new Socket();
        var second = new Socket()) {
      clientUrl = freeUrl(first);
      peerUrl = freeUrl(second);
    }
    directory = Files.createTempDirectory("kontiki-cost-");
    arguments = new ArrayList<>(command);
    arguments.addAll(
        List.of(
            "--name=" + memberName(),
            "--data-dir=" + data(),
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--bcrypt-cost=4",
            "--log-level=error"));
    client = new CostClient(URI.create(clientUrl));
  }

  /** Starts the only member of a cluster. */
  void start() throws IOException {
    launch("--initial-cluster=" + memberName() + "=" + peerUrl);
  }

  /** Starts a member that was added to the other's cluster. */
  void join(MeasuredServer other) throws IOException {
    launch(
        "--initial-cluster=%s=%s,%s=%s"
            .formatted(other.memberName(), other.peerUrl, memberName(), peerUrl),
        "--initial-cluster-state=existing");
  }

  private String memberName() {
    return String.valueOf(directory.getFileName());
  }

  private void launch(String... flags) throws IOException {
    var builder = new ProcessBuilder(new ArrayList<>(arguments)).redirectErrorStream(true);
    builder.command().addAll(List.of(flags));
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_"));
    builder.environment().put("KONTIKI_TMPDIR", directory.toString());
    started = builder.redirectOutput(directory.resolve("log").toFile()).start();
  }

  /** Stops the member and keeps its data. It is killed if it does not shut down in time. */
  void stop() throws InterruptedException {
    process().destroy();
    if (!hasExitedAfter(START_TIMEOUT)) {
      process().destroyForcibly().waitFor();
    }
  }

  boolean hasExitedAfter(Duration wait) throws InterruptedException {
    return process().waitFor(wait);
  }

  ProcessHandle handle() {
    return process().toHandle();
  }

  Path data() {
    return directory.resolve("data");
  }

  private Process process() {
    return Objects.requireNonNull(started, "the server was not started");
  }

  private static String freeUrl(Socket socket) throws IOException {
    socket.bind(new InetSocketAddress("127.0.0.1", 0));
    return "http://127.0.0.1:" + socket.getLocalPort();
  }

  void awaitReady() throws IOException, InterruptedException {
    var poller = new Poller(START_TIMEOUT, POLL_INTERVAL);
    while (!client.isReady()) {
      if (!poller.pause() || !process().isAlive()) {
        String log = Files.readString(directory.resolve("log"), StandardCharsets.ISO_8859_1);
        throw new IOException(
            "the server did not start; its output ends with: "
                + log.substring(Math.max(0, log.length() - 500)).strip());
      }
    }
    if (process().children().findAny().isPresent()) {
      throw new IOException("child processes are not measured: start the server with exec");
    }
  }

  CpuSample cpu() throws IOException {
    return CpuSample.of(handle());
  }

  /** Waits a bounded time for background work to finish, and returns the CPU time by then. */
  CpuSample awaitIdle() throws IOException, InterruptedException {
    CpuSample now = cpu();
    for (int poll = 0; poll < MAX_IDLE_POLLS && !hasExitedAfter(POLL_INTERVAL); poll++) {
      CpuSample before = now;
      now = cpu();
      if (now.workSince(before) < IDLE_NANOS_PER_POLL) {
        break;
      }
    }
    return now;
  }

  /** Returns the peak resident memory since the last call. */
  long takePeakMemoryBytes() throws IOException {
    Path proc = Path.of("/proc/" + process().pid());
    for (String line : Files.readAllLines(proc.resolve("status"), StandardCharsets.ISO_8859_1)) {
      if (line.startsWith("VmHWM:")) {
        Files.writeString(proc.resolve("clear_refs"), "5"); // Resets the peak: see proc(5).
        return 1024 * Long.parseLong(line.replaceAll("\\D", ""));
      }
    }
    throw new IOException("the server has exited");
  }

  long diskBytes() {
    return size(data().toFile());
  }

  /** Unlike {@code Files.walk}, this tolerates files that the server deletes meanwhile. */
  static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(MeasuredServer::size).sum();
  }

  @Override
  public void close() throws IOException {
    client.close();
    if (started != null) {
      started.descendants().forEach(ProcessHandle::destroyForcibly);
      started.destroyForcibly().onExit().join();
    }
    DurableFiles.deleteTree(directory);
  }
}
