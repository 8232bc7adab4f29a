package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs kv and etcdctl as processes that compete for locks and elections on a real etcd, and stops
 * them with signals.
 */
class HoldingCommandTest {
  /** On a busy host, a lock holder may fail to renew its lease within the default ten seconds. */
  private static final String PATIENT = "--ttl=60";

  private static final CountDownLatch NEVER = new CountDownLatch(1);
  private static final int PATIENCE_SECONDS = 60;

  @TempDir static Path directory;
  private static RealEtcd etcd;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(RealEtcd.isInstalled(), "etcd and etcdctl are not installed");
    etcd = RealEtcd.start(directory);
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
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (keys(prefix).size() != count) {
      assertThat(System.nanoTime() - end).as("%d keys of %s", count, prefix).isNegative();
      boolean unused = NEVER.await(20, TimeUnit.MILLISECONDS);
    }
  }

  @Test
  void aLockIsReleasedByASignal() throws Exception {
    try (Tool first = Tool.kv(etcd, "lock", PATIENT, "l")) {
      String key = first.out().readLine();
      assertThat(List.of(key)).isEqualTo(keys("l/"));
      assertThat(first.out().readLine()).isEmpty();
      try (Tool second = Tool.etcdctl(etcd, "lock", PATIENT, "l")) {
        awaitKeys("l/", 2);
        try (Tool third = Tool.kv(etcd, "lock", PATIENT, "l")) {
          awaitKeys("l/", 3);
          assertThat(third.signalled()).isEqualTo(1);
          assertThat(third.out().readLine()).isEqualTo("error: context canceled");
        }
        awaitKeys("l/", 2);
        assertThat(first.signalled()).isZero();
        assertThat(second.out().readLine()).startsWith("l/");
        assertThat(second.signalled()).isZero();
      }
    }
    awaitKeys("l/", 0);
  }

  @Test
  void aCommandRunsUnderTheLock() throws Exception {
    try (Tool run = Tool.kv(etcd, "lock", "c", "--", "sh", "-c", "echo $ETCD_LOCK_KEY; exit 3")) {
      assertThat(run.out().readLine()).startsWith("c/");
      assertThat(run.ended()).isEqualTo(3);
    }
    assertThat(keys("c/")).isEmpty();
    try (Tool run = Tool.kv(etcd, "lock", "c", "--", "sh", "-c", "echo on; exec sleep 1000")) {
      assertThat(run.out().readLine()).isEqualTo("on");
      assertThat(run.signalled()).isEqualTo(143);
    }
    assertThat(keys("c/")).isEmpty();
  }

  @Test
  void anElectionIsLeftAfterASignal() throws Exception {
    try (Tool listening = Tool.kv(etcd, "elect", "-l", "e");
        Tool first = Tool.kv(etcd, "elect", "e", "one")) {
      String key = first.out().readLine();
      assertThat(List.of(key)).isEqualTo(keys("e/"));
      assertThat(first.out().readLine()).isEqualTo("one");
      assertThat(listening.out().readLine()).isEqualTo(key);
      assertThat(listening.out().readLine()).isEqualTo("one");
      try (Tool second = Tool.etcdctl(etcd, "elect", "e", "two")) {
        awaitKeys("e/", 2);
        assertThat(first.signalled()).isZero();
        assertThat(listening.out().readLine()).isEqualTo(second.out().readLine());
        assertThat(listening.out().readLine()).isEqualTo("two");
        assertThat(listening.signalled()).isZero();
        assertThat(second.signalled()).isZero();
      }
    }
    assertThat(keys("e/")).isEmpty();
  }
}
