package kontiki.kvstore.server;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/**
 * A cluster whose members run as separate processes, started through the etcd command, so that
 * tests can kill them.
 */
final class ProcessCluster implements AutoCloseable {
  private static final int LOG_TAIL_LINES = 12;

  private final Path root;
  private final Path data;
  private final int size;
  private final IntFunction<List<String>> java;
  private final List<String> flags;
  private final PkiDirectory pki;
  private final List<Integer> ports;
  private final TreeMap<Integer, Process> running = new TreeMap<>();

  /**
   * @param flags flags for every member, in addition to the required ones
   */
  ProcessCluster(Path root, int size, String... flags) throws IOException, InterruptedException {
    this(root, root, size, flags);
  }

  /**
   * @param data the parent of the data directories; certificates and logs stay under {@code root}
   */
  ProcessCluster(Path root, Path data, int size, String... flags)
      throws IOException, InterruptedException {
    this(root, data, size, always(MemberProcessImage.java()), List.of(flags));
  }

  private static IntFunction<List<String>> always(List<String> java) {
    return _ -> java;
  }

  /**
   * @param java the java command for each member, with its options
   */
  ProcessCluster(Path root, Path data, int size, IntFunction<List<String>> java, List<String> flags)
      throws IOException {
    this.root = root;
    this.data = data;
    this.java = java;
    this.flags = flags;
    this.size = size;
    this.ports = TestPortAllocator.take(2 * size);
    List<ClusterPlan.Member> members =
        IntStream.rangeClosed(1, size)
            .mapToObj(i -> new ClusterPlan.Member("m" + i, List.of("127.0.0.1")))
            .toList();
    this.pki =
        PkiDirectory.create(
            root.resolve("pki"),
            ClusterPlan.of(members, List.of(), List.of()),
            InstantSource.system());
  }

  void startAll() {
    for (int member = 1; member <= size; member++) {
      start(member);
    }
  }

  void start(int member) {
    start(member, "");
  }

  void start(int member, String failpoints, String... moreFlags) {
    try {
      failAt(member, failpoints);
      running.put(member, launch(member, List.of(moreFlags)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Arms failpoints in a running member; see {@link FailpointOptions}. */
  void failAt(int member, String failpoints) throws IOException {
    Path next = root.resolve("failpoints.next");
    Files.writeString(next, failpoints);
    Files.move(next, failpoints(member), StandardCopyOption.ATOMIC_MOVE);
  }

  private Path failpoints(int member) {
    return root.resolve("m" + member + ".failpoints");
  }

  private Process launch(int member, List<String> moreFlags) throws IOException {
    List<String> command = new ArrayList<>(java.apply(member));
    // A killed member leaves Netty's native libraries in this directory.
    command.add("-Djava.io.tmpdir=" + Files.createDirectories(root.resolve("tmp")));
    command.add(MemberMain.class.getName());
    command.addAll(arguments(member));
    command.addAll(flags);
    command.addAll(moreFlags);
    command.add("--failpoints-file=" + failpoints(member));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(member).toFile()))
        .start();
  }

  List<String> arguments(int member) {
    String name = "m" + member;
    String client = "https://127.0.0.1:" + clientPort(member);
    String peer = peerUrl(member);
    List<String> all =
        IntStream.rangeClosed(1, size).mapToObj(i -> "m" + i + "=" + peerUrl(i)).toList();
    return List.of(
        "--name",
        name,
        "--data-dir",
        data.resolve(name).toString(),
        "--listen-client-urls",
        client,
        "--advertise-client-urls",
        client,
        "--listen-peer-urls",
        peer,
        "--initial-advertise-peer-urls",
        peer,
        "--initial-cluster",
        String.join(",", all),
        "--cert-file",
        pki.certificate(CertificateSet.STORE_CLIENT, name).toString(),
        "--key-file",
        pki.key(CertificateSet.STORE_CLIENT, name).toString(),
        "--trusted-ca-file",
        pki.caCertificate(CertificateSet.STORE_CLIENT).toString(),
        "--client-cert-auth",
        "--peer-cert-file",
        pki.certificate(CertificateSet.STORE_PEER, name).toString(),
        "--peer-key-file",
        pki.key(CertificateSet.STORE_PEER, name).toString(),
        "--peer-trusted-ca-file",
        pki.caCertificate(CertificateSet.STORE_PEER).toString(),
        "--peer-client-cert-auth");
  }

  Path dataDirectory(int member) {
    return data.resolve("m" + member);
  }

  Path log(int member) {
    return root.resolve("m" + member + ".log");
  }

  /** Sends SIGKILL. */
  void kill(int member) throws InterruptedException {
    running.remove(member).destroyForcibly().waitFor();
  }

  /** Sends SIGTERM and waits for the process to exit. */
  void terminate(int member) throws InterruptedException {
    Process process = running.remove(member);
    process.destroy();
    process.waitFor();
  }

  /** Sends SIGSTOP. */
  void freeze(int member) throws IOException, InterruptedException {
    signal(member, "-STOP");
  }

  /** Sends SIGCONT. */
  void resume(int member) throws IOException, InterruptedException {
    signal(member, "-CONT");
  }

  private void signal(int member, String signal) throws IOException, InterruptedException {
    String pid = Long.toString(running.get(member).pid());
    if (new ProcessBuilder("kill", signal, pid).start().waitFor() != 0) {
      throw new IOException("cannot send " + signal + " to process " + pid);
    }
  }

  long pid(int member) {
    return running.get(member).pid();
  }

  boolean isRunning(int member) {
    return running.get(member).isAlive();
  }

  /** Waits for the member to exit by itself and returns its exit code. */
  int awaitExit(int member) throws InterruptedException {
    Process process = running.remove(member);
    if (!process.waitFor(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError(
          "member m" + member + " is still running; its log:\n" + readLog(member));
    }
    return process.exitValue();
  }

  void killAll() throws InterruptedException {
    List<Process> all = List.copyOf(running.values());
    running.clear();
    all.forEach(Process::destroyForcibly);
    for (Process process : all) {
      process.waitFor();
    }
  }

  void awaitServing() throws InterruptedException {
    for (int member : List.copyOf(running.keySet())) {
      try (KvClient client = client(List.of(member), Duration.ofSeconds(2))) {
        TestCluster.await(
            "member m" + member + " to serve", () -> !isRunning(member) || isServing(client));
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + logTails() + threadDumps(), e);
      }
      if (!isRunning(member)) {
        throw new AssertionError("member m" + member + " has exited" + logTails());
      }
    }
  }

  /** Returns the last lines of each member's log. */
  private String logTails() {
    StringBuilder all = new StringBuilder();
    for (int member : running.keySet()) {
      List<String> lines = readLog(member).lines().toList();
      all.append(
          "\nm"
              + member
              + (isRunning(member) ? " is running" : " has exited")
              + "; its last output:");
      lines
          .subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size())
          .forEach(line -> all.append("\n  ").append(line));
    }
    return all.toString();
  }

  /** Returns a thread dump of each member, including virtual threads. */
  private String threadDumps() throws InterruptedException {
    StringBuilder all = new StringBuilder();
    for (int member : running.keySet()) {
      Path dump = root.resolve("m" + member + ".threads");
      try {
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(running.get(member).pid()),
                "Thread.dump_to_file",
                dump.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor();
        all.append("\n\nthe threads of m" + member + ":\n").append(Files.readString(dump));
      } catch (IOException e) {
        all.append("\n\nthe threads of m" + member + " are not known: " + e);
      }
    }
    return all.toString();
  }

  private static boolean isServing(KvClient client) {
    try {
      client.range(KeyRange.single("ready"));
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  String readLog(int member) {
    try {
      return Files.readString(log(member));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the number of the member that all running members consider the leader. */
  int leader() throws InterruptedException {
    int[] leader = {0};
    TestCluster.await("a leader", () -> (leader[0] = findLeader()) != 0);
    return leader[0];
  }

  private int findLeader() {
    for (int member : running.keySet()) {
      try (KvClient client = client(List.of(member), Duration.ofSeconds(2))) {
        StatusResponse status = client.status();
        if (status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId()) {
          return member;
        }
      } catch (StatusRuntimeException e) {
        continue;
      }
    }
    return 0;
  }

  KvClient client(List<Integer> members, Duration deadline) {
    List<URI> endpoints =
        members.stream().map(m -> URI.create("https://127.0.0.1:" + clientPort(m))).toList();
    return new KvClient(
        GrpcChannels.open(
            endpoints,
            TlsIdentity.load(
                pki.certificate(CertificateSet.STORE_CLIENT, "kv"),
                pki.key(CertificateSet.STORE_CLIENT, "kv"),
                pki.caCertificate(CertificateSet.STORE_CLIENT))),
        deadline,
        RetryPolicy.DEFAULT);
  }

  List<Integer> runningMembers() {
    return List.copyOf(running.keySet());
  }

  private int clientPort(int member) {
    return ports.get(member - 1);
  }

  private String peerUrl(int member) {
    return "https://127.0.0.1:" + ports.get(size + member - 1);
  }

  @Override
  public void close() {
    try {
      killAll();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
