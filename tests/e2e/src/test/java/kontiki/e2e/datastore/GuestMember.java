package kontiki.e2e.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Poll;

/**
 * A datastore member in its own guest. Only its data is on the guest's disk, so the test itself
 * never syncs that disk. One thread at a time may use it.
 */
final class GuestMember {
  static final String DATA_DIR = "/var/lib/etcd";

  private static final String FAILPOINTS = "/run/failpoints";

  /** A member runs for seconds, so compiling it well would cost more than it saves. */
  private static final String JVM_OPTIONS =
      "KONTIKI_JVM_OPTIONS='-XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining'";

  private static final String SERVER_FLAGS =
      """
      --listen-peer-urls %1$s --listen-client-urls %2$s --advertise-client-urls %2$s \
      --cert-file store-client/%3$s.crt --key-file store-client/%3$s.key \
      --trusted-ca-file store-client/ca.crt --client-cert-auth \
      --peer-cert-file store-peer/%3$s.crt --peer-key-file store-peer/%3$s.key \
      --peer-trusted-ca-file store-peer/ca.crt --peer-client-cert-auth \
      --snapshot-count 25 --snapshot-catchup-entries 5 --failpoints-file %4$s\
      """;

  private final GuestHost host;
  private final Path pki;
  private final String identityFlags;
  private int starts;
  private boolean isStarted;
  private String clusterState = "new";

  /** The guest must be able to read the directory {@code pki}. */
  GuestMember(GuestHost host, Path pki, String initialCluster) {
    this.host = host;
    this.pki = pki;
    identityFlags =
        "--name %s --data-dir %s --initial-cluster %s --initial-advertise-peer-urls %s"
            .formatted(host.name(), DATA_DIR, initialCluster, peerUrl());
  }

  GuestHost host() {
    return host;
  }

  String peerUrl() {
    return "https://" + host.address() + ":2380";
  }

  String clientUrl() {
    return "https://" + host.address() + ":2379";
  }

  /** Returns whether the member should run, also after a power cut. */
  boolean isStarted() {
    return isStarted;
  }

  void start() {
    String flags = SERVER_FLAGS.formatted(peerUrl(), clientUrl(), host.name(), FAILPOINTS);
    host.shell(launch("etcd --initial-cluster-state " + clusterState + " " + flags)).succeeds();
    isStarted = true;
  }

  /** Restores the snapshot, and returns when the command has exited. */
  void restore(Path snapshot) {
    host.shell(launchRestore(snapshot) + "wait $! || { cat " + logFile() + "; exit 1; }")
        .succeeds();
  }

  /** Starts a restore, and pauses it once a file in the data directory matches the pattern. */
  void restoreUntil(Path snapshot, String pattern) {
    String pause = "until compgen -G '%s/%s'; do kill -0 $!; done; kill -STOP $!";
    host.shell(launchRestore(snapshot) + pause.formatted(DATA_DIR, pattern)).succeeds();
  }

  private String launchRestore(Path snapshot) {
    clusterState = "new";
    return launch("kv snapshot restore --keep-revision " + host.share(snapshot));
  }

  private String launch(String command) {
    starts++;
    return "cd %s; : >%s; : >%s; %s %s %s %s >>%3$s 2>&1 & echo $! >/run/pid; "
        .formatted(
            pki, FAILPOINTS, logFile(), JVM_OPTIONS, host.launcher(), command, identityFlags);
  }

  /** Kills the member and deletes its data for good. Its next start joins the running cluster. */
  void wipe() {
    String kill = "while kill -KILL $(</run/pid); do sleep 0.1; done; ";
    host.shell(kill + "rm -rf " + DATA_DIR + "; sync /var/lib").succeeds();
    isStarted = false;
    clusterState = "existing";
  }

  /** Returns at once. The member is paused when RocksDB writes a large SST file. */
  void pauseAtNextLargeTable() {
    String script =
        """
        touch /run/since
        until file=$(find %s -name '*.sst' -newer /run/since -size +100k | grep .); do
          sleep 0.02
        done && kill -STOP $(</run/pid) && echo "paused at $file" >>%s &
        """;
    host.shell(script.formatted(DATA_DIR, logFile())).succeeds();
  }

  void setFailpoints(String failpoints) {
    host.write(FAILPOINTS, failpoints);
    if (!failpoints.isEmpty()) {
      Poll.within(60, () -> assertThat(log()).contains(failpoints));
    }
  }

  /** Returns the index of the first entry in the files of the Raft log. */
  long firstLogIndex() {
    return host.shell("cd " + DATA_DIR + "/member/raft/*/current; printf '%s\\n' log_*")
        .output()
        .lines()
        .mapToLong(name -> Long.parseLong(name.replaceAll("^\\D+|-.*", "")))
        .min()
        .orElseThrow();
  }

  /** Returns the output since the last start. */
  String log() {
    try {
      return Files.readString(logFile(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path logFile() {
    return host.logDirectory().resolve("start-%03d.log".formatted(starts));
  }

  @Override
  public String toString() {
    return host.name();
  }
}
