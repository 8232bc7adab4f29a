package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares {@code watch} with etcdctl on a real etcd, including per-event commands and interactive
 * mode.
 */
class WatchCommandTest {
  @TempDir static Path directory;
  private static RealEtcd etcd;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(RealEtcd.isInstalled(), "etcd and etcdctl are not installed");
    etcd = RealEtcd.start(directory);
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
    try (Tool theirs = Tool.etcdctl(etcd, arguments);
        Tool ours = Tool.kv(etcd, arguments)) {
      assertThat(ours.lines(lines)).isEqualTo(theirs.lines(lines));
      assertThat(ours.ended()).isEqualTo(code).isEqualTo(theirs.ended());
    }
  }

  @Test
  void aCommandRunsForEachEvent() throws Exception {
    String shown = "env | grep ^ETCD_WATCH | sort; [ $ETCD_WATCH_EVENT_TYPE != '\"DELETE\"' ]";
    // Three puts and one delete print 3 lines each, plus 4 variables per event.
    assertSame(28, 1, "watch", "w/", "--prefix", "--rev", "2", "--", "sh", "-c", shown);
    assertSame(3, 1, "watch", "w/1", "--rev", "2", "--", "/nonexistent");
  }

  @Test
  void linesAreWatchesOfTheirOwn() throws Exception {
    for (boolean ours : new boolean[] {false, true}) {
      try (Tool tool = ours ? Tool.kv(etcd, "watch", "-i") : Tool.etcdctl(etcd, "watch", "-i")) {
        tool.type("watch w/2 --rev 3\n");
        assertThat(tool.lines(6)).containsExactly("PUT", "w/2", "two", "PUT", "w/2", "three");
        tool.type("watch w/1 --rev=2 -- echo seen\n");
        assertThat(tool.lines(8))
            .containsExactly("PUT", "w/1", "one \"quoted\"", "DELETE", "w/1", "", "seen", "seen");
        tool.type("watch new\n");
        tool.process().getOutputStream().close();
        assertThat(tool.ended()).isEqualTo(3);
      }
    }
  }
}
