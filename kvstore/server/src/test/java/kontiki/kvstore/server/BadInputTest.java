package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that each user error gives one clear message and leaves no partial state. */
class BadInputTest {
  @TempDir Path directory;

  @Test
  void dataDirectoryIsBoundToOneMemberClusterAndProcess() throws IOException {
    Path root = directory.resolve("data");
    DataDirectory first = DataDirectory.open(root, "m1", 1, 2);
    assertThatThrownBy(() -> DataDirectory.open(root, "m1", 1, 2))
        .isInstanceOf(EtcdMemberStartException.class)
        .hasMessageContaining("is in use by another process");
    first.close();
    assertThatThrownBy(() -> DataDirectory.open(root, "m1", 9, 2))
        .hasMessageContaining("belongs to another cluster");
    assertThatThrownBy(() -> DataDirectory.open(root, "m2", 1, 3))
        .hasMessageContaining("belongs to member m1, not to m2");
    DataDirectory.open(root, "m1", 1, 2).close();
  }

  @Test
  void reportsWrongOrExpiredCertificate() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      EtcdConfig.Certificates good = cluster.config(1).clients().tls();
      InstantSource later = InstantSource.offset(InstantSource.system(), Duration.ofDays(40_000));
      assertThatThrownBy(() -> MemberCertificates.load("client", good, later))
          .isInstanceOf(EtcdMemberStartException.class)
          .hasMessageContaining("expired on");
      InstantSource before = InstantSource.fixed(Instant.EPOCH);
      assertThatThrownBy(() -> MemberCertificates.load("client", good, before))
          .hasMessageContaining("is not valid until");
      EtcdConfig.Certificates mixed =
          new EtcdConfig.Certificates(
              good.chain(), good.key(), cluster.pki().caCertificate(CertificateSet.STORE_PEER));
      try (FlagCluster log = new FlagCluster(directory)) {
        // Clients may have a CA of their own.
        MemberCertificates.load("client", mixed, InstantSource.system());
        MemberCertificates.load("peer", mixed, InstantSource.system());
        assertThat(log.warnings())
            .singleElement()
            .asString()
            .contains("the peer certificate", "which is not in");
      }
    }
  }

  @Test
  void reportsPortInUseAndReleasesDirectory() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      int port = EndpointUrl.parse("peer", cluster.config(1).peers().listen()).port();
      try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        assertThat(taken.isBound()).isTrue();
        assertThatThrownBy(() -> cluster.start(1))
            .hasMessageContaining("cannot listen on https://127.0.0.1:" + port);
        assertThat(isLocked(cluster.dataDirectory(1).resolve("member/raft"))).isFalse();
      }
      cluster.start(1);
      cluster.awaitReady(1);
    }
  }

  /** Returns whether Ratis holds the lock in this process. */
  private static boolean isLocked(Path log) throws IOException {
    Path file;
    try (Stream<Path> files = Files.walk(log)) {
      file = files.filter(path -> path.endsWith("in_use.lock")).findAny().orElseThrow();
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      return lock == null;
    } catch (OverlappingFileLockException e) {
      return true;
    }
  }

  @Test
  void rejectsInvalidFlagsByName() {
    assertThat(startError("--discovery", "x"))
        .contains("the v2 discovery protocol is not supported");
    assertThat(startError("--no-such-flag")).contains("unknown flag --no-such-flag");
    assertThat(startError("--listen-client-urls", "ftp://127.0.0.1:1"))
        .contains("must begin with https://");
    assertThat(startError("--listen-client-urls", "http://127.0.0.1"))
        .contains("needs a host and a port");
    assertThat(
            startError(
                "--listen-client-urls=http://127.0.0.1:1",
                "--listen-metrics-urls",
                "http://127.0.0.1"))
        .contains("--listen-metrics-urls: ");
    assertThat(
            startError(
                "--listen-client-urls=http://127.0.0.1:1",
                "--listen-client-http-urls",
                "http://127.0.0.1"))
        .contains("--listen-client-http-urls: ");

    assertThat(startError("--initial-cluster", "other=https://127.0.0.1:1"))
        .contains("is not in --initial-cluster");
    assertThat(startError("--heartbeat-interval", "900")).contains("--election-timeout");
    assertThat(startError("--watch-progress-notify-interval", "soon")).contains("not a duration");
    assertThat(UnsupportedEtcdFlagChecker.environmentVariable("--listen-client-urls"))
        .isEqualTo("ETCD_LISTEN_CLIENT_URLS");
  }

  private static String startError(String... arguments) {
    EtcdCommand command = new EtcdCommand();
    List<String> all =
        new ArrayList<>(
            List.of(
                "--name",
                "m1",
                "--cert-file",
                "c",
                "--key-file",
                "k",
                "--trusted-ca-file",
                "t",
                "--peer-cert-file",
                "c",
                "--peer-key-file",
                "k",
                "--peer-trusted-ca-file",
                "t"));
    all.addAll(List.of(arguments));
    new CommandLine(command).parseArgs(all.toArray(String[]::new));
    try {
      command.config();
      return "accepted";
    } catch (EtcdMemberStartException e) {
      return e.getMessage();
    }
  }
}
