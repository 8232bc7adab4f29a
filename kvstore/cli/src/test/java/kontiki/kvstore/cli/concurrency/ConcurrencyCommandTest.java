package kontiki.kvstore.cli.concurrency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.cli.CliProcess;
import kontiki.kvstore.cli.EtcdProcess;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs kv and etcdctl as processes that compete for locks and elections on a real etcd, and stops
 * them with signals.
 */
@Tag("long")
class ConcurrencyCommandTest {
  /** On a busy host, a lock holder may fail to renew its lease within the default ten seconds. */
  private static final String LONG_TTL = "--ttl=60";

  private static final int TIMEOUT_SECONDS = 60;

  @TempDir static Path directory;
  private static EtcdProcess etcd;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    etcd = EtcdProcess.start(directory);
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
    }
  }

  private static List<String> keys(String prefix) throws IOException {
    return etcd.etcdctl("", List.of("get", "--prefix", prefix, "--keys-only"))
        .out()
        .lines()
        .filter(line -> !line.isEmpty())
        .toList();
  }

  private static void awaitKeys(String prefix, int count) throws Exception {
    Awaitility.await(count + " keys of " + prefix)
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
        .until(() -> keys(prefix).size() == count);
  }

  @Test
  void signalReleasesLock() throws Exception {
    try (CliProcess first = CliProcess.kv(etcd, "lock", LONG_TTL, "l")) {
      String key = first.out().readLine();
      assertThat(List.of(key)).isEqualTo(keys("l/"));
      assertThat(first.out().readLine()).isEmpty();
      try (CliProcess second = CliProcess.etcdctl(etcd, "lock", LONG_TTL, "l")) {
        awaitKeys("l/", 2);
        try (CliProcess third = CliProcess.kv(etcd, "lock", LONG_TTL, "l")) {
          awaitKeys("l/", 3);
          assertThat(third.terminate()).isEqualTo(1);
          assertThat(third.out().readLine()).isEqualTo("error: context canceled");
        }
        awaitKeys("l/", 2);
        assertThat(first.terminate()).isZero();
        assertThat(second.out().readLine()).startsWith("l/");
        assertThat(second.terminate()).isZero();
      }
    }
    awaitKeys("l/", 0);
  }

  @Test
  void runsCommandWhileHoldingLock() throws Exception {
    try (CliProcess run =
        CliProcess.kv(etcd, "lock", "c", "--", "sh", "-c", "echo $ETCD_LOCK_KEY; exit 3")) {
      assertThat(run.out().readLine()).startsWith("c/");
      assertThat(run.awaitExit()).isEqualTo(3);
    }
    assertThat(keys("c/")).isEmpty();
    try (CliProcess run =
        CliProcess.kv(etcd, "lock", "c", "--", "sh", "-c", "echo on; exec sleep 1000")) {
      assertThat(run.out().readLine()).isEqualTo("on");
      assertThat(run.terminate()).isEqualTo(143);
    }
    assertThat(keys("c/")).isEmpty();
  }

  @Test
  void signalResignsElection() throws Exception {
    try (CliProcess listening = CliProcess.kv(etcd, "elect", "-l", "e");
        CliProcess first = CliProcess.kv(etcd, "elect", "e", "one")) {
      String key = first.out().readLine();
      assertThat(List.of(key)).isEqualTo(keys("e/"));
      assertThat(first.out().readLine()).isEqualTo("one");
      assertThat(listening.out().readLine()).isEqualTo(key);
      assertThat(listening.out().readLine()).isEqualTo("one");
      try (CliProcess second = CliProcess.etcdctl(etcd, "elect", "e", "two")) {
        awaitKeys("e/", 2);
        assertThat(first.terminate()).isZero();
        assertThat(listening.out().readLine()).isEqualTo(second.out().readLine());
        assertThat(listening.out().readLine()).isEqualTo("two");
        assertThat(listening.terminate()).isZero();
        assertThat(second.terminate()).isZero();
      }
    }
    assertThat(keys("e/")).isEmpty();
  }
}
