package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.server.TestPortAllocator;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import picocli.CommandLine;

/** Runs the distribution's etcd as a single member on loopback, with TLS. */
public final class EtcdProcess implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /** On two cores the common pool has only one thread, so one reader would block the other. */
  private static final Executor READERS = Executors.newVirtualThreadPerTaskExecutor();

  private final Path directory;
  private final Process process;
  private final int port;

  private EtcdProcess(Path directory, Process process, int port) {
    this.directory = directory;
    this.process = process;
    this.port = port;
  }

  /** Runs {@code kontiki kv} in this process, against this etcd. */
  public Result kv(String input, List<String> arguments) {
    return kv(input, arguments, flags());
  }

  static Result kv(String input, List<String> arguments, List<String> flags) {
    var out = new ByteArrayOutputStream();
    var err = new StringWriter();
    var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.ISO_8859_1));
    var line = new CommandLine(new KvCommand(in, out).spec(arguments.toArray(String[]::new)));
    line.setErr(new PrintWriter(err));
    line.setExitCodeExceptionMapper(
        failure -> failure instanceof CommandLine.IExitCodeGenerator own ? own.getExitCode() : 1);
    line.setExecutionExceptionHandler((failure, command, _) -> {
      command.getErr().println("error: " + failure.getMessage());
      return command.getExitCodeExceptionMapper().getExitCode(failure);
    });
    var all = new ArrayList<>(arguments);
    all.addAll(flags);
    int code = line.execute(all.toArray(String[]::new));
    return new Result(out.toString(StandardCharsets.ISO_8859_1), err.toString(), code);
  }

  public static boolean isInstalled() {
    return isExecutable("etcd") && isExecutable("etcdctl");
  }

  private static boolean isExecutable(String name) {
    return List.of(System.getenv("PATH").split(":")).stream()
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
  }

  /** Starts etcd with mutual TLS. */
  public static EtcdProcess start(Path directory) throws IOException {
    Path client = directory.resolve("pki/store-client");
    return start(directory, "--client-cert-auth", "--trusted-ca-file=" + client.resolve("ca.crt"));
  }

  /** Starts etcd with extra flags. By default it does not require client certificates. */
  static EtcdProcess start(Path directory, String... flags) throws IOException {
    var plan =
        ClusterPlan.of(List.of(new ClusterPlan.Member("m1", List.of())), List.of(), List.of());
    var sets = EnumSet.of(CertificateSet.STORE_CLIENT, CertificateSet.STORE_PEER);
    PkiDirectory.create(directory.resolve("pki"), plan, sets, InstantSource.system());
    int port = TestPortAllocator.take(1).getFirst();
    int peerPort = TestPortAllocator.take(1).getFirst();
    Path peer = directory.resolve("pki/store-peer");
    Path client = directory.resolve("pki/store-client");
    var command =
        new ArrayList<>(
            List.of(
                "etcd",
                "--name=m1",
                "--data-dir=" + directory.resolve("data"),
                "--unsafe-no-fsync",
                "--bcrypt-cost=4",
                "--listen-client-urls=https://127.0.0.1:" + port,
                "--advertise-client-urls=https://127.0.0.1:" + port,
                "--listen-peer-urls=https://127.0.0.1:" + peerPort,
                "--initial-advertise-peer-urls=https://127.0.0.1:" + peerPort,
                "--initial-cluster=m1=https://127.0.0.1:" + peerPort,
                "--cert-file=" + client.resolve("m1.crt"),
                "--key-file=" + client.resolve("m1.key"),
                "--peer-client-cert-auth",
                "--peer-trusted-ca-file=" + peer.resolve("ca.crt"),
                "--peer-cert-file=" + peer.resolve("m1.crt"),
                "--peer-key-file=" + peer.resolve("m1.key")));
    command.addAll(List.of(flags));
    var process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("etcd.log").toFile())
            .start();
    var etcd = new EtcdProcess(directory, process, port);
    etcd.awaitReady();
    return etcd;
  }

  private void awaitReady() throws IOException {
    long end = System.nanoTime() + START_TIMEOUT.toNanos();
    while (etcdctl("", List.of("get", "ready")).code() != 0) {
      assertThat(System.nanoTime()).as(() -> "etcd starts: " + log()).isLessThan(end);
    }
  }

  private String log() {
    try {
      return Files.readString(directory.resolve("etcd.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String endpoint() {
    return "127.0.0.1:" + port;
  }

  /** Returns the flags that connect kv or etcdctl to this server. */
  public List<String> flags() {
    Path client = directory.resolve("pki/store-client");
    return List.of(
        "--endpoints=" + endpoint(),
        "--cacert=" + client.resolve("ca.crt"),
        "--cert=" + client.resolve("kv.crt"),
        "--key=" + client.resolve("kv.key"));
  }

  public Path directory() {
    return directory;
  }

  /** A tool's exact output (decoded as ISO 8859-1) and its exit code. */
  public record Result(String out, String err, int code) {}

  public Result etcdctl(String input, List<String> arguments) throws IOException {
    return etcdctl(input, arguments, flags());
  }

  static Result etcdctl(String input, List<String> arguments, List<String> flags)
      throws IOException {
    var command = new ArrayList<String>();
    command.add("etcdctl");
    command.addAll(arguments);
    command.addAll(flags);
    var builder = new ProcessBuilder(command);
    builder.environment().put("ETCDCTL_API", "3");
    var tool = builder.start();
    var out = CompletableFuture.supplyAsync(() -> readAll(tool.getInputStream()), READERS);
    var err = CompletableFuture.supplyAsync(() -> readAll(tool.getErrorStream()), READERS);
    try (var stdin = tool.getOutputStream()) {
      new ByteArrayInputStream(input.getBytes(StandardCharsets.ISO_8859_1)).transferTo(stdin);
    }
    try {
      if (!tool.waitFor(20, TimeUnit.SECONDS)) {
        tool.destroyForcibly();
        throw new AssertionError("etcdctl did not exit: " + arguments);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
    return new Result(out.join(), err.join(), tool.exitValue());
  }

  private static String readAll(InputStream in) {
    try (in) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
