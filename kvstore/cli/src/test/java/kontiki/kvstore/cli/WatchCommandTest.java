package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares {@code watch} with etcdctl on a real etcd, including per-event commands and interactive
 * mode.
 */
@Tag("long")
class WatchCommandTest {
  @TempDir static Path directory;
  private static EtcdProcess etcd;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    etcd = EtcdProcess.start(directory);
    // Creates revisions 2 to 5.
    etcdctl("put", "w/1", "one \"quoted\"");
    etcdctl("put", "w/2", "two");
    etcdctl("put", "w/2", "three");
    etcdctl("del", "w/1");
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
    }
  }

  private static void etcdctl(String... arguments) throws Exception {
    assertThat(etcd.etcdctl("", List.of(arguments)).code()).isZero();
  }

  private static void assertSame(int lines, int code, String... arguments) throws Exception {
    try (CliProcess theirs = CliProcess.etcdctl(etcd, arguments);
        CliProcess ours = CliProcess.kv(etcd, arguments)) {
      assertThat(ours.readLines(lines)).isEqualTo(theirs.readLines(lines));
      assertThat(ours.awaitExit()).isEqualTo(code).isEqualTo(theirs.awaitExit());
    }
  }

  @Test
  void runsCommandForEachEvent() throws Exception {
    String shown = "env | grep ^ETCD_WATCH | sort; [ $ETCD_WATCH_EVENT_TYPE != '\"DELETE\"' ]";
    // Three puts and one delete print 3 lines each, plus 4 variables per event.
    assertSame(28, 1, "watch", "w/", "--prefix", "--rev", "2", "--", "sh", "-c", shown);
    assertSame(3, 1, "watch", "w/1", "--rev", "2", "--", "/nonexistent");
  }

  @Test
  void interactiveModeStartsOneWatchPerLine() throws Exception {
    for (boolean ours : new boolean[] {false, true}) {
      try (CliProcess tool =
          ours ? CliProcess.kv(etcd, "watch", "-i") : CliProcess.etcdctl(etcd, "watch", "-i")) {
        tool.writeInput("watch w/2 --rev 3\n");
        assertThat(tool.readLines(6)).containsExactly("PUT", "w/2", "two", "PUT", "w/2", "three");
        tool.writeInput("watch w/1 --rev=2 -- echo seen\n");
        assertThat(tool.readLines(8))
            .containsExactly("PUT", "w/1", "one \"quoted\"", "DELETE", "w/1", "", "seen", "seen");
        tool.writeInput("watch new\n");
        tool.process().getOutputStream().close();
        assertThat(tool.awaitExit()).isEqualTo(3);
      }
    }
  }
}
