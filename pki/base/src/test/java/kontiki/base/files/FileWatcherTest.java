package kontiki.base.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileWatcherTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Long enough for a watcher that polls to report a change. */
  private static final Duration QUIET = FileWatcher.POLL_INTERVAL.plusMillis(200);

  @TempDir Path root;

  private static FileWatcher watch(Path path) {
    return new FileWatcher(List.of(path));
  }

  /** Waits for a change, and for any further events that the same change caused. */
  private static void assertReportsChange(FileWatcher watcher) throws InterruptedException {
    assertThat(watcher.await(TIMEOUT)).isTrue();
    if (watcher.await(QUIET)) {
      assertThat(watcher.await(QUIET)).isFalse();
    }
  }

  @Test
  void reportsWriteButNotRead() throws IOException, InterruptedException {
    Path file = Files.writeString(root.resolve("config"), "old");
    try (FileWatcher watcher = watch(file)) {
      assertThat(file).hasContent("old");
      assertThat(watcher.await(QUIET)).isFalse();
      Files.writeString(file, "new");
      assertThat(watcher.await(TIMEOUT)).isTrue();
    }
  }

  @Test
  void followsDirectoryThatIsCreatedAndReplaced() throws IOException, InterruptedException {
    Path directory = root.resolve("missing/manifests");
    try (FileWatcher watcher = watch(directory)) {
      Files.createDirectories(directory);
      assertReportsChange(watcher);
      Files.move(directory, directory.resolveSibling("old"));
      Files.createDirectory(directory);
      assertReportsChange(watcher);
      Files.createFile(directory.resolve("pod.yaml"));
      assertThat(watcher.await(TIMEOUT)).isTrue();
    }
  }

  @Test
  void followsLinkIntoOtherDirectory() throws IOException, InterruptedException {
    Path target = Files.writeString(Files.createDirectory(root.resolve("a")).resolve("f"), "old");
    Path link = Files.createDirectory(root.resolve("b")).resolve("link");
    try (FileWatcher watcher = watch(Files.createSymbolicLink(link, Path.of("../a/f")))) {
      Files.writeString(target, "new");
      assertThat(watcher.await(TIMEOUT)).isTrue();
    }
  }

  @Test
  void reportsUpdateOfConfigMapVolume() throws IOException, InterruptedException {
    Files.writeString(Files.createDirectory(root.resolve("v1")).resolve("f"), "old");
    Files.writeString(Files.createDirectory(root.resolve("v2")).resolve("f"), "new");
    Path data = Files.createSymbolicLink(root.resolve("..data"), Path.of("v1"));
    Path next = Files.createSymbolicLink(root.resolve("..next"), Path.of("v2"));
    Path file = Files.createSymbolicLink(root.resolve("f"), Path.of("..data/f"));
    try (FileWatcher watcher = watch(file)) {
      Files.move(next, data, StandardCopyOption.ATOMIC_MOVE);
      assertThat(watcher.await(TIMEOUT)).isTrue();
    }
  }

  @Test
  void closingOneWatcherLeavesOthersOfSameDirectory() throws IOException, InterruptedException {
    try (FileWatcher watcher = watch(root.resolve("a"))) {
      watch(root.resolve("b")).close();
      Files.createFile(root.resolve("a"));
      assertThat(watcher.await(TIMEOUT)).isTrue();
    }
  }

  @Test
  void wakeEndsOnlyNextWait() throws InterruptedException {
    try (FileWatcher watcher = watch(root.resolve("a"))) {
      watcher.wake();
      watcher.wake();
      assertThat(watcher.await(TIMEOUT)).isTrue();
      assertThat(watcher.await(Duration.ZERO)).isFalse();
    }
  }

  @Test
  void pollsWithoutInotify() throws InterruptedException {
    DirectoryEvents exhausted =
        new DirectoryEvents(() -> {
          throw new IOException("User limit of inotify instances reached");
        });
    try (FileWatcher watcher = new FileWatcher(List.of(root), exhausted)) {
      assertThat(watcher.await(TIMEOUT)).isTrue();
      assertThat(watcher.await(TIMEOUT)).isTrue();
    }
  }
}
