package kontiki.node.setup.host.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.base.time.Deadline;
import kontiki.node.kubelet.files.FileExtents;
import kontiki.node.kubelet.files.PathHandle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mirrors a file on XFS while random pages of it are written, as a database does. A pause lists the
 * file's extents, so their number measures it whatever the load of the machine is. {@code
 * -Drounds=N} and {@code -DfileMiB=N} make the measurement larger.
 */
class XfsFragmentationTest {
  private static final int ROUNDS = Integer.getInteger("rounds", 8);
  private static final int FILE_MIB = Integer.getInteger("fileMiB", 32);
  private static final int PAGE_BYTES = 8192;

  private final Host host = new LocalHost();
  private final Deadline never = Deadline.NONE;
  private final Random random = new Random(1);

  /** What the file must have. */
  private final byte[] content = new byte[FILE_MIB << 20];

  private Path disk;
  private Path file;

  @BeforeEach
  void mountDisk(@TempDir Path temporary) throws IOException {
    Path directory = Files.createDirectory(temporary.resolve("xfs"));
    String script =
        "truncate -s \"$1\"M \"$0.image\"; mkfs.xfs -q \"$0.image\"; mount \"$0.image\" \"$0\"";
    String size = Integer.toString(400 + 4 * FILE_MIB);
    Command.Result mounted =
        host.run(Command.of(List.of("sh", "-ec", script, directory.toString(), size)));
    assumeTrue(mounted.exitCode() == 0, "no disk can be mounted: " + mounted.errors());
    disk = directory;
    file = Files.createDirectory(disk.resolve("volume")).resolve("table");
    random.nextBytes(content);
    Files.write(file, content);
  }

  @AfterEach
  void unmountDisk() throws IOException {
    if (disk != null) {
      Command.of(List.of("umount", disk.toString())).runOn(host);
    }
  }

  private void writePages(int count) throws IOException {
    byte[] page = new byte[PAGE_BYTES];
    try (RandomAccessFile table = new RandomAccessFile(file.toFile(), "rw")) {
      for (int i = 0; i < count; i++) {
        int offset = random.nextInt(content.length / PAGE_BYTES) * PAGE_BYTES;
        random.nextBytes(page);
        System.arraycopy(page, 0, content, offset, PAGE_BYTES);
        table.seek(offset);
        table.write(page);
      }
    }
  }

  private int extents() throws IOException {
    try (PathHandle handle = PathHandle.openForReading(file)) {
      FileExtents list = new FileExtents(handle);
      int count = 0;
      while (list.next() != null) {
        count++;
      }
      return count;
    }
  }

  private FileTrees.Mirror prepareMirror() throws IOException {
    host.delete(disk.resolve("work"));
    FileTrees.Mirror mirror =
        host.trees().mirror(List.of(file.getParent()), Files.createDirectory(disk.resolve("work")));
    mirror.prepare(never);
    return mirror;
  }

  @Test
  void thePauseDoesNotGrowFromBackupToBackup() throws IOException {
    List<Integer> counts = new ArrayList<>();
    for (int round = 1; round <= ROUNDS; round++) {
      writePages(4 * FILE_MIB);
      FileTrees.Mirror mirror = prepareMirror();
      writePages(2 * FILE_MIB);
      counts.add(extents());
      Stopwatch pause = Stopwatch.start(host);
      mirror.complete(never);
      Duration paused = pause.elapsed();
      writePages(4 * FILE_MIB);
      mirror.unshare(never);
      writePages(4 * FILE_MIB);
      mirror.discardAndDefragment(never);
      System.out.printf(
          "round %d: %d extents in a pause of %d ms%n", round, counts.getLast(), paused.toMillis());
    }

    // XFS reserves blocks around a copied one, so the writes after a backup add some extents too.
    assertThat(counts)
        .as("the extents in each pause")
        .allMatch(count -> count < 1.5 * counts.get(1));
    assertThat(Files.readAllBytes(file)).isEqualTo(content);
  }

  @Test
  void noWriteDuringTheDefragmentationIsLost() throws Exception {
    for (int round = 0; round < 3; round++) {
      FileTrees.Mirror mirror = prepareMirror();
      writePages(20 * FILE_MIB);
      AtomicBoolean isDone = new AtomicBoolean();
      try (var threads = Executors.newSingleThreadExecutor()) {
        Future<?> writer =
            threads.submit(() -> {
              while (!isDone.get()) {
                writePages(1);
              }
              return null;
            });
        try {
          mirror.discardAndDefragment(never);
        } finally {
          isDone.set(true);
        }
        writer.get();
      }
      assertThat(Files.readAllBytes(file)).isEqualTo(content);
    }
  }

  @Test
  void theFileKeepsItsTimesAndHolesAndTheBlocksThatItShares() throws IOException {
    Command.of(List.of("sh", "-ec", "fallocate -p -o 3000K -l 4M \"$0\"; echo >>\"$0\"", "" + file))
        .runOn(host);
    FileTrees.Mirror mirror = prepareMirror();
    writePages(20 * FILE_MIB);
    int fragmented = extents();
    Path clone = Files.createFile(disk.resolve("clone"));
    try (PathHandle handle = PathHandle.openForReading(file)) {
      handle.cloneTo(clone);
    }
    String attributes = "unix:ctime,lastModifiedTime,size";
    Map<String, Object> before = Files.readAttributes(file, attributes);
    byte[] bytes = Files.readAllBytes(file);

    mirror.discardAndDefragment(never);
    assertThat(extents()).as("the extents while a clone shares them").isEqualTo(fragmented);
    Files.write(clone, new byte[0]);
    long data = dataBytes();
    mirror.discardAndDefragment(never);

    assertThat(extents()).isLessThan(fragmented / 4);
    assertThat(dataBytes()).isEqualTo(data).isLessThan(content.length);
    assertThat(Files.readAttributes(file, attributes)).isEqualTo(before);
    assertThat(Files.readAllBytes(file)).isEqualTo(bytes);
  }

  private long dataBytes() throws IOException {
    try (PathHandle handle = PathHandle.openForReading(file)) {
      FileExtents list = new FileExtents(handle);
      long bytes = 0;
      for (var extent = list.next(); extent != null; extent = list.next()) {
        bytes += Math.max(0, Math.min(extent.end(), content.length) - extent.start());
      }
      return bytes;
    }
  }
}
