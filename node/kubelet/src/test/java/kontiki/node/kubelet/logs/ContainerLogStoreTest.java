package kontiki.node.kubelet.logs;

import static kontiki.node.kubelet.logs.NodeLogsFixture.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.logs.LogCounters.Reason;
import kontiki.node.kubelet.logs.NodeLogsFixture.RunningContainer;
import kontiki.node.kubelet.runtime.PodPaths;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rotation, the archive, and reading from saved positions. */
class ContainerLogStoreTest {
  @TempDir private Path directory;
  private LogPosition position = LogPosition.START;

  private NodeLogsFixture node(String archiveSize) throws IOException {
    return new NodeLogsFixture(
        directory,
        "containerLogMaxSize",
        "4",
        "containerLogMaxFiles",
        3L,
        "containerLogArchiveMaxSize",
        archiveSize);
  }

  /** Reads a pod's first log from the saved position. Lost data appears as "removed". */
  private List<String> readOn(NodeLogsFixture node, String pod) throws IOException {
    ContainerLog log =
        node.store().list().stream()
            .filter(one -> one.pod().name().equals(pod) && one.restartCount() == 0)
            .findFirst()
            .orElseThrow();
    List<String> messages = new ArrayList<>();
    byte[] buffer = new byte[100];
    try (LogReader reader = node.store().open(log, position)) {
      for (var read = reader.read(buffer);
          !(read instanceof LogReader.End);
          read = reader.read(buffer)) {
        if (read instanceof LogReader.Lines lines) {
          new String(buffer, 0, lines.length(), StandardCharsets.UTF_8)
              .lines()
              .forEach(
                  line -> messages.add(line.split(" ", 4)[3] + (lines.truncated() ? "..." : "")));
        } else {
          messages.add("removed");
        }
      }
      position = reader.position();
    }
    return messages;
  }

  private static void printAndRotate(
      NodeLogsFixture node, RunningContainer container, String... lines) throws IOException {
    for (String line : lines) {
      node.print(container, line);
      node.sync();
    }
  }

  private List<Path> archived() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("log-archive"))) {
      return files.filter(file -> file.toString().endsWith(".gz")).sorted().toList();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void readsEachLineOnceThroughRotationRestartsAndDeletion(long seed) throws IOException {
    Random random = new Random(seed);
    NodeLogsFixture node = node("1Mi");
    RunningContainer web = node.start(pod("a", "web"), 0);
    List<String> written = new ArrayList<>();
    List<String> read = new ArrayList<>();
    for (int step = 0; step < 100; step++) {
      switch (random.nextInt(8)) {
        case 0 -> node.sync();
        case 1 -> node.restart();
        case 2 -> read.addAll(readOn(node, "web"));
        default -> {
          written.add("line " + step);
          node.print(web, written.getLast());
        }
      }
    }
    node.deletePod(web);
    node.restart();
    read.addAll(readOn(node, "web"));
    assertThat(read).isEqualTo(written);
    assertThat(directory.resolve("log/pods")).isEmptyDirectory();
    ContainerLog log = node.store().list().getFirst();
    assertThat(node.store().isComplete(log)).isTrue();
    assertThat(log.pod().namespaceUid()).isEqualTo("uid-a");
    assertThat(log.pod().labels()).containsEntry("app", "web");
  }

  @Test
  void readsWhatTheRuntimeWritesJustAfterRotation() throws IOException {
    NodeLogsFixture node = node("1Mi");
    RunningContainer web = node.start(pod("a", "web"), 0);
    node.print(web, "first");
    var _ = node.manager().sync(List.of());
    Path rotated = PodPaths.rotatedLogs(web.file()).getFirst();
    node.print(web, "third");
    assertThat(readOn(node, "web")).containsExactly("first");
    node.print(new RunningContainer(web.pod(), 0, web.id(), rotated), "second");
    node.clock().advance(ContainerLogFiles.ROTATION_DELAY);
    assertThat(readOn(node, "web")).containsExactly("second", "third");
  }

  @Test
  void limitsFilesOfRunningContainerAndReportsWhatWasDeleted() throws IOException {
    NodeLogsFixture node = node("0");
    RunningContainer web = node.start(pod("a", "web"), 0);
    printAndRotate(node, web, "1", "2", "3", "4");
    assertThat(DirectoryListing.of(web.file().resolveSibling(""))).hasSize(3);
    assertThat(readOn(node, "web")).containsExactly("removed", "3", "4");
    node.deletePod(web);
    node.clock().advance(ContainerLogFiles.EMPTY_LOG_RETENTION);
    node.sync();
    assertThat(node.store().list()).isEmpty();
    assertThat(directory.resolve("log-archive/v1")).isEmptyDirectory();
  }

  @Test
  void recoversFromCrashAtEachStep() throws IOException {
    NodeLogsFixture node = node("1Mi");
    RunningContainer web = node.start(pod("a", "web"), 0);
    printAndRotate(node, web, "1", "2", "3");
    Path logs = web.file().resolveSibling("");
    // An archived file whose source remains, a compressed file whose source remains, a partial
    // copy, and a rotation that the runtime has not heard of.
    Files.copy(archived().getFirst(), logs.resolve(archived().getFirst().getFileName()));
    Path plain = PodPaths.rotatedLogs(web.file()).getLast();
    Path copy = LogSegment.of(plain).orElseThrow().copyCompressed(logs).file();
    assertThat(PodPaths.rotatedLogs(web.file())).contains(copy).doesNotContain(plain);
    assertThat(Files.getPosixFilePermissions(copy)).doesNotContain(PosixFilePermission.OTHERS_READ);
    Files.writeString(logs.resolve("." + plain.getFileName()), "partial");
    node.print(web, "4");
    Files.move(web.file(), LogSegment.rotatedName(web.file(), node.clock().instant(), 3));
    node.restart();
    node.print(web, "5");
    assertThat(readOn(node, "web")).containsExactly("1", "2", "3", "4", "5");
    assertThat(DirectoryListing.of(logs)).hasSize(3);
  }

  @Test
  void truncatesLongLineAndSkipsDamagedFile() throws IOException {
    NodeLogsFixture node = node("1Mi");
    RunningContainer web = node.start(pod("a", "web"), 0);
    printAndRotate(node, web, "1", "x".repeat(350), "3");
    Files.writeString(archived().getFirst(), "not gzip");
    List<String> read = readOn(node, "web");
    assertThat(read).hasSize(3).startsWith("removed").endsWith("3");
    assertThat(read.get(1)).matches("x+\\.\\.\\.");
  }

  @Test
  void floodEvictsOnlyItsOwnNamespace() throws IOException {
    NodeLogsFixture node = node("10Ki");
    RunningContainer quiet = node.start(pod("a", "quiet"), 0);
    node.print(quiet, "kept");
    node.deletePod(quiet);
    RunningContainer flood = node.start(pod("b", "flood"), 0);
    Random random = new Random(1);
    byte[] noise = new byte[2000];
    for (int i = 0; i < 10; i++) {
      random.nextBytes(noise);
      printAndRotate(node, flood, HexFormat.of().formatHex(noise));
    }
    assertThat(node.store().archiveBytes()).isBetween(5_000L, 10_240L);
    assertThat(node.store().counters().evictedBytes(Reason.SIZE)).isGreaterThan(5_000);
    assertThat(readOn(node, "quiet")).containsExactly("kept");
  }

  @Test
  void evictsByAgeAndUnderDiskPressure() throws IOException {
    NodeLogsFixture node = node("1Mi");
    for (String name : List.of("old", "new")) {
      RunningContainer container = node.start(pod("a", name), 0);
      node.print(container, name);
      node.deletePod(container);
      node.clock().advance(Duration.ofDays(4));
    }
    node.sync();
    assertThat(node.store().list()).extracting(log -> log.pod().name()).containsExactly("new");
    assertThat(node.store().shrinkArchive()).isTrue();
    assertThat(node.store().shrinkArchive()).isFalse();
    assertThat(directory.resolve("log-archive/v1")).isEmptyDirectory();
  }

  @Test
  void archivesLogsOfOldContainerInstances() throws IOException {
    NodeLogsFixture node = node("1Mi");
    for (int restarts = 0; restarts < 5; restarts++) {
      RunningContainer run = node.start(pod("a", "web"), restarts);
      node.print(run, "run " + restarts);
      node.stop(run);
      node.sync();
    }
    assertThat(directory.resolve("log/pods/a_web_uid-web/c").toFile().list())
        .containsExactlyInAnyOrder("2.log", "3.log", "4.log");
    assertThat(readOn(node, "web")).containsExactly("run 0");
  }

  @Test
  void purgeDeletesAllLinesAndKeepsPositionsValid() throws IOException {
    NodeLogsFixture node = node("1Mi");
    RunningContainer other = node.start(pod("a", "other"), 0);
    RunningContainer web = node.start(pod("a", "web"), 0);
    node.print(other, "kept");
    printAndRotate(node, web, "secret", "secret", "secret");
    node.print(web, "secret");
    var measured = node.manager().measure(log -> log.pod().name().equals("web"));
    assertThat(measured.files()).isEqualTo(4);
    assertThat(node.manager().purge(log -> log.pod().name().equals("web"))).isEqualTo(measured);
    node.print(web, "after");
    node.restart();
    assertThat(readOn(node, "web")).containsExactly("removed", "after");
    assertThat(position.segment()).isEqualTo(4);
    position = LogPosition.START;
    assertThat(readOn(node, "other")).containsExactly("kept");
  }

  @Test
  void purgesContainerThatWasRemovedBeforeTheFirstSync() throws IOException {
    NodeLogsFixture node = node("1Mi");
    RunningContainer web = node.start(pod("a", "web"), 0);
    node.print(web, "secret");
    node.remove(web);
    assertThat(node.manager().purge(_ -> true).files()).isEqualTo(1);
    node.manager().podRemoved("uid-web");
    assertThat(readOn(node, "web")).doesNotContain("secret");
  }

  @Test
  void linksLogsForShippersAndLeavesOtherFilesAlone() throws IOException {
    Path varLog = directory.resolve("var-log");
    Path foreign = Files.createDirectories(varLog.resolve("pods/x_y_z"));
    Path links = Files.createDirectories(varLog.resolve("containers"));
    Path foreignLink = Files.createSymbolicLink(links.resolve("x.log"), foreign.resolve("gone"));
    NodeLogsFixture node = new NodeLogsFixture(new PodPaths(directory, varLog.resolve("pods")));
    RunningContainer web = node.start(pod("a", "web"), 0);
    node.print(web, "hello");
    assertThat(links.resolve("web_a_c-" + web.id() + ".log")).content().endsWith("hello\n");
    assertThat(node.store().podsWithDirectory()).containsExactly("uid-web");
    node.deletePod(web);
    node.sync();
    assertThat(DirectoryListing.of(links)).containsExactly(foreignLink);
    assertThat(DirectoryListing.of(varLog.resolve("pods"))).containsExactly(foreign);
    assertThat(directory.resolve("log/pods")).isEmptyDirectory();

    node.print(node.start(pod("a", "db"), 0), "hello");
    ContainerLogStore.deletePodLogs(new PodPaths(directory, varLog.resolve("pods")));
    assertThat(DirectoryListing.of(links)).containsExactly(foreignLink);
    assertThat(DirectoryListing.of(varLog.resolve("pods"))).containsExactly(foreign);
  }

  @Test
  void mapsVarLogOnlyOnNodeThatKeepsLogsInItsOwnDirectory() {
    Path root = Path.of("/data/kn1");
    PodPaths own = new PodPaths(root, root.resolve("log/pods"));
    assertThat(own.toNodePath(Path.of("/var/log"))).isEqualTo(root.resolve("log"));
    assertThat(own.toNodePath(Path.of("/var/log/containers/")))
        .hasToString("/data/kn1/log/containers");
    assertThat(own.toNodePath(Path.of("/var/logs"))).hasToString("/var/logs");
    PodPaths host = new PodPaths(root, PodPaths.STANDARD_LOG_ROOT);
    assertThat(host.toNodePath(Path.of("/var/log"))).hasToString("/var/log");
  }

  @Test
  void adoptsLogsOfEarlierVersion() throws IOException {
    Path old = Files.createDirectories(directory.resolve("log/pods/a_web_uid-web/c"));
    Files.writeString(old.resolve("0.log.20260101-000000"), "2026-01-01T00:00:00Z stdout F 1\n");
    Files.createFile(old.resolve("0.log"));
    Path pods = directory.resolve("var-log/pods");
    NodeLogsFixture node = new NodeLogsFixture(new PodPaths(directory, pods));
    node.print(new RunningContainer(pod("a", "web"), 0, "id", old.resolve("0.log")), "2");
    assertThat(pods.resolve("a_web_uid-web/c/0.log")).content().endsWith("2\n");
    assertThat(readOn(node, "web")).containsExactly("1", "2");
  }

  @Test
  void derivesTopOwnerFromControllerName() {
    var pod =
        new PodBuilder(pod("a", "web"))
            .editMetadata()
            .addToLabels("pod-template-hash", "5d4f")
            .addNewOwnerReference()
            .withKind("ReplicaSet")
            .withName("web-5d4f")
            .withController(true)
            .endOwnerReference()
            .endMetadata()
            .build();
    assertThat(PodLogMetadata.of(pod.getMetadata(), "").topOwner())
        .isEqualTo(new PodLogMetadata.Owner("Deployment", "web"));

    pod.getMetadata().getOwnerReferences().getFirst().setName("\uD83D\uDE00".repeat(600_000));
    assertThat(PodLogMetadata.of(pod.getMetadata(), "").topOwner().name())
        .as("a name that no object can have")
        .isEqualTo("\uD83D\uDE00".repeat(126));
  }
}
