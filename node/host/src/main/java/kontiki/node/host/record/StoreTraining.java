package kontiki.node.host.record;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.node.host.Main;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.supervise.Launcher;
import kontiki.node.host.teardown.Patience;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Runs three etcd members under client load while the first records its AOT cache. That member runs
 * as leader and as follower, with and without TLS, and with both generated and provided
 * certificates, so the cache has the classes for every way a member can be started. Not
 * thread-safe.
 */
final class StoreTraining {
  private static final int MEMBERS = 3;
  private static final Duration PATIENCE = Duration.ofSeconds(240);
  private static final String PLAIN_PORTS = "1";

  /**
   * The JVM's default C2 thresholds. Methods that C2 compiles during training are compiled
   * immediately, with the recorded profile, in every member that uses the cache.
   */
  private static final String COMPILED_SOON =
      "-XX:Tier4InvocationThreshold=5000 -XX:Tier4MinInvocationThreshold=600"
          + " -XX:Tier4CompileThreshold=15000 -XX:Tier4BackEdgeThreshold=40000";

  private final Path folder;
  private final PkiDirectory pki;
  private final String recording;

  /**
   * @param folder the directory for the members' data
   * @param recording the JVM option that names the cache file
   */
  StoreTraining(Path folder, PkiDirectory pki, String recording) {
    this.folder = folder;
    this.pki = pki;
    this.recording = recording;
  }

  void run() throws IOException, InterruptedException {
    Files.createDirectories(folder);
    List<Process> members = new ArrayList<>();
    try {
      for (int number = 1; number <= MEMBERS; number++) {
        members.add(start(number));
      }
      exercise();
    } finally {
      members.forEach(Process::destroy);
      for (Process member : members) {
        member.waitFor(); // the first member writes its cache on exit
      }
    }
  }

  private Process start(int number) throws IOException {
    String name = Addresses.memberName(number);
    String peer = "https://127.0.0.1:" + Addresses.peerPort(number);
    String all =
        IntStream.rangeClosed(1, MEMBERS)
            .mapToObj(
                one -> Addresses.memberName(one) + "=https://127.0.0.1:" + Addresses.peerPort(one))
            .collect(Collectors.joining(","));
    String member = Addresses.memberName(1); // its certificate is valid for all members
    ProcessBuilder command =
        new ProcessBuilder(
            System.getenv(Launcher.SCRIPT),
            "etcd",
            "--name=" + name,
            "--data-dir=" + folder.resolve(name),
            "--auto-tls",
            "--listen-client-urls="
                + plain(number)
                + ",https://127.0.0.1:"
                + Addresses.clientPort(number),
            "--advertise-client-urls=" + plain(number),
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=" + all,
            "--peer-cert-file=" + pki.certificate(CertificateSet.STORE_PEER, member),
            "--peer-key-file=" + pki.key(CertificateSet.STORE_PEER, member),
            "--peer-trusted-ca-file=" + pki.authority(CertificateSet.STORE_PEER),
            "--peer-client-cert-auth");
    String options = Launcher.storeOptions(folder);
    command
        .environment()
        .put(
            Launcher.OPTIONS,
            number == 1 ? String.join(" ", options, COMPILED_SOON, recording) : options);
    File log = folder.resolve(name + ".log").toFile();
    return command.redirectErrorStream(true).redirectOutput(log).start();
  }

  private static String plain(int number) {
    return "http://127.0.0.1:" + PLAIN_PORTS + Addresses.clientPort(number);
  }

  private void exercise() throws IOException, InterruptedException {
    String all =
        "--endpoints="
            + IntStream.rangeClosed(1, MEMBERS)
                .mapToObj(StoreTraining::plain)
                .collect(Collectors.joining(","));
    if (!Patience.until(PATIENCE, () -> kv("put", "train", "x", "--endpoints=" + plain(1)) == 0)) {
      throw new IOException("the etcd cluster for AOT training did not start");
    }
    for (String member : ids(all)) {
      kv("move-leader", member, all);
      load("put", 1, "2s");
      load("put", 32, "3s");
      load("range", 32, "1s");
      load("txn", 32, "1s");
      load("lease", 32, "1s");
    }
    kv("get", "--prefix", "train", "--endpoints=" + plain(1));
  }

  /**
   * Runs a benchmark over TLS against the recorded member. Errors are printed but do not stop the
   * training.
   */
  private void load(String kind, int clients, String time) {
    Main.run(
        new PrintWriter(Writer.nullWriter()),
        new PrintWriter(System.err, true, StandardCharsets.UTF_8),
        "kv",
        "bench",
        kind,
        "--endpoints=https://127.0.0.1:" + Addresses.clientPort(1),
        "--cacert=" + folder.resolve(Addresses.memberName(1)).resolve("fixtures/client/cert.pem"),
        "--cert=" + pki.certificate(CertificateSet.STORE_CLIENT, "kv"),
        "--key=" + pki.key(CertificateSet.STORE_CLIENT, "kv"),
        "--clients=" + clients,
        "--time=" + time,
        "--warm-up=0s",
        "--rounds=1");
  }

  /** Returns the member IDs, so that leadership can be moved to each in turn. */
  private static List<String> ids(String endpoints) throws IOException, InterruptedException {
    ProcessBuilder command =
        new ProcessBuilder(System.getenv(Launcher.SCRIPT), "kv", "member", "list", endpoints);
    command.environment().remove(Launcher.OPTIONS); // these options are for recording this process
    Process list = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String said = new String(list.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (list.waitFor() != 0) {
      throw new IOException("cannot list the members of the etcd cluster for AOT training");
    }
    return said.lines().map(line -> line.substring(0, line.indexOf(','))).toList();
  }

  private static int kv(String... arguments) {
    List<String> words = new ArrayList<>(List.of("kv"));
    words.addAll(List.of(arguments));
    PrintWriter nobody = new PrintWriter(Writer.nullWriter());
    return Main.run(nobody, nobody, words.toArray(String[]::new));
  }
}
