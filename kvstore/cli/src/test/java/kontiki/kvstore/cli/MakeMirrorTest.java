package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mirroring from one real etcd to another. */
class MakeMirrorTest {

  @TempDir Path directory;

  private static String keys(EtcdProcess etcd, String prefix) throws Exception {
    return etcd.etcdctl("", List.of("get", "--prefix", prefix)).out();
  }

  private static void await(EtcdProcess etcd, String prefix, String expected) throws Exception {
    Awaitility.await("mirrored keys")
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(1))
        .until(() -> keys(etcd, prefix), expected::equals);
  }

  @Test
  void copiesKeysAndReplicatesChanges() throws Exception {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    try (EtcdProcess here = EtcdProcess.start(Files.createDirectory(directory.resolve("here")));
        EtcdProcess there = EtcdProcess.start(Files.createDirectory(directory.resolve("there")))) {
      for (String key : List.of("a/1", "a/2", "b/1")) {
        here.etcdctl("", List.of("put", key, "value of " + key));
      }
      List<String> other = there.flags();
      try (CliProcess mirror =
          CliProcess.kv(
              here,
              "make-mirror",
              there.endpoint(),
              "--prefix=a/",
              "--dest-prefix=copy/",
              other.get(1).replace("--", "--dest-"),
              other.get(2).replace("--", "--dest-"),
              other.get(3).replace("--", "--dest-"))) {
        await(there, "", "copy/1\nvalue of a/1\ncopy/2\nvalue of a/2\n");
        here.etcdctl("", List.of("del", "a/1"));
        here.etcdctl("\n\nput a/3 x\nput b/2 y\ndel a/2\n\n\n".substring(1), List.of("txn"));
        await(there, "", "copy/3\nx\n");
        assertThat(mirror.process().isAlive()).isTrue();
      }
    }
  }
}
