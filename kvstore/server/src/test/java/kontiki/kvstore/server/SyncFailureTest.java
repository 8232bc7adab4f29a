package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.DefragmentRequest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes fsync fail for some files of a member, with strace. No peer can hide a lost write. */
@Tag("long")
class SyncFailureTest {
  private static final int DISK_MEBIBYTES = 128;
  private static final int MAX_FILE_NUMBER = 200;

  /** Spans many pages. Ratis writes the last one again when it truncates the file. */
  private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(100_000));

  @TempDir Path directory;

  /** After a failed fsync, Linux keeps the data in its cache but never writes it again. */
  @Test
  void restartDoesNotRelyOnLogEntryThatIsOnlyCached() throws Exception {
    try (var disk = SmallDisk.ext4(directory.resolve("disk"), DISK_MEBIBYTES);
        var cluster = new ProcessCluster(directory, disk.path(), 1)) {
      startAndPut(cluster, "before");
      failSyncs(cluster, "log_inprogress_%d", () -> put(cluster, "never-synced"));
      disk.eraseBelowCache("never-synced");
      assertRecovers(cluster, disk);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"%06d.sst", "MANIFEST-%06d"})
  void failedFlushStopsMemberAndLosesNothing(String file) throws Exception {
    try (var disk = SmallDisk.ext4(directory.resolve("disk"), DISK_MEBIBYTES);
        var cluster = new ProcessCluster(directory, disk.path(), 1)) {
      startAndPut(cluster, "before");
      try (KvClient client = client(cluster)) {
        failSyncs(
            cluster,
            file,
            () -> {
              assertThatThrownBy(
                      () -> client.maintenance().defragment(DefragmentRequest.getDefaultInstance()))
                  .isInstanceOf(StatusRuntimeException.class);
              put(cluster, "rejected");
            });
      }
      assertRecovers(cluster, disk);
    }
  }

  /**
   * Asserts that the request fails and the member exits, if the numbered files cannot be synced.
   */
  private void failSyncs(ProcessCluster cluster, String nameFormat, ThrowingCallable request)
      throws IOException, InterruptedException {
    String options = "strace -f -e trace=fsync,fdatasync -e inject=fsync,fdatasync:error=EIO -p ";
    List<String> command = new ArrayList<>(List.of((options + cluster.pid(1)).split(" ")));
    try (Stream<Path> paths = Files.walk(cluster.dataDirectory(1))) {
      paths
          .filter(Files::isDirectory)
          .flatMap(parent ->
              IntStream.range(0, MAX_FILE_NUMBER)
                  .mapToObj(number -> parent.resolve(nameFormat.formatted(number))))
          .forEach(path -> command.add("--trace-path=" + path));
    }
    Path trace = directory.resolve("trace");
    Process strace = new ProcessBuilder(command).redirectError(trace.toFile()).start();
    try {
      TestCluster.await("strace to attach", () -> trace.toFile().length() > 0);
      assertThat(trace).content().contains("attached");
      assertThatThrownBy(request).isInstanceOf(StatusRuntimeException.class);
      assertThat(cluster.awaitExit(1)).isEqualTo(1);
    } finally {
      strace.destroyForcibly().waitFor();
    }
    assertThat(cluster.readLog(1)).containsPattern("error: .* is failing: .* restart this member");
  }

  /** Follows the member's advice, and then checks what is really on the disk. */
  private static void assertRecovers(ProcessCluster cluster, SmallDisk disk)
      throws IOException, InterruptedException {
    startAndPut(cluster, "after");
    cluster.killAll();
    disk.cutPower();
    startAndPut(cluster, "last");
    try (KvClient client = client(cluster)) {
      assertThat(client.range(KeyRange.all()).getKvsList())
          .extracting(entry -> entry.getKey().toStringUtf8())
          .contains("before", "after");
    }
  }

  private static void startAndPut(ProcessCluster cluster, String key) throws InterruptedException {
    cluster.startAll();
    cluster.awaitServing();
    put(cluster, key);
  }

  private static void put(ProcessCluster cluster, String key) {
    try (KvClient client = client(cluster)) {
      client.put(ByteString.copyFromUtf8(key), VALUE);
    }
  }

  private static KvClient client(ProcessCluster cluster) {
    return cluster.client(List.of(1), Duration.ofSeconds(30));
  }
}
