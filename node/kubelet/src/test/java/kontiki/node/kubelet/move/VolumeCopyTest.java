package kontiki.node.kubelet.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.EvictionThreshold;
import kontiki.node.kubelet.pressure.ThresholdValue;
import kontiki.node.kubelet.volume.VolumeDiskReporter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies changing trees with the real rsync, and compares all that a pod could see. */
class VolumeCopyTest {
  /** With one size and one time, only their content tells the files apart. */
  private static final int SIZE = 3 * 4096;

  private static final FileTime TIME = FileTime.from(Instant.parse("2001-02-03T04:05:06Z"));
  private static final List<String> NAMES = List.of("a", "b", "-c d\n", "*", "\\");

  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);

  @TempDir Path directory;
  private Path volume;
  private Path copy;
  private VolumeReceiver receiver;

  @BeforeEach
  void createDirectories() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can keep owners");
    assumeTrue(Files.exists(Path.of("/usr/bin/rsync")), "rsync is not installed");
    volume = Files.createDirectory(directory.resolve("the volume"));
    copy = Files.createDirectory(directory.resolve("the copy"));
    receiver = receiver("0");
  }

  private VolumeReceiver receiver(String reserved) {
    var threshold =
        new EvictionThreshold(
            EvictionSignal.NODE_DISK,
            ThresholdValue.parse(reserved),
            Duration.ZERO,
            ThresholdValue.parse("0"));
    var disk =
        new VolumeDiskReporter(directory, directory, List::of, List.of(threshold), Duration.ZERO);
    return new VolumeReceiver(copy, (_, isLast) -> connect(isLast), disk);
  }

  /** The sender's clock is ahead, so that every file counts as settled. */
  private VolumeReceiver.Connection connect(boolean isLast) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Socket client = new Socket(server.getInetAddress(), server.getLocalPort());
      Socket accepted = server.accept();
      Instant later = Instant.now().plus(FileVersions.SETTLING_TIME).plusSeconds(1);
      // A failure of the sender closes the connection, which fails the receiver.
      Thread.startVirtualThread(
          new FutureTask<>(() -> {
            try (accepted) {
              VolumeSender.send(
                  volume, isLast, later, accepted.getInputStream(), accepted.getOutputStream());
              return true;
            }
          }));
      return new VolumeReceiver.Connection(
          client.getInputStream(), client.getOutputStream(), client);
    }
  }

  @Test
  void theLastPassMakesAnExactCopy() throws Exception {
    for (int round = 0; round < Integer.getInteger("copy.rounds", 12); round++) {
      for (int change = 0; change < 25; change++) {
        change();
      }
      // With a sparse file in the volume, rsync punches holes for the zeros of all files.
      try (var sparse = new RandomAccessFile(volume.resolve("sparse").toFile(), "rw")) {
        sparse.setLength(random.nextBoolean() ? SIZE : 0);
      }
      try {
        receiver.copy("", true);
      } catch (IOException failed) {
        // rsync reports this once when a hard link replaces a directory. A move repeats the pass.
        assertThat(failed).hasMessageContaining("ACL_TYPE_DEFAULT");
        receiver.copy("", true);
      }
      assertThat(describe(copy)).as("seed %d, round %d", seed, round).isEqualTo(describe(volume));
    }
  }

  @Test
  void findsAWriteToAMappedPageThatWasAlreadyDirty() throws Exception {
    write(volume.resolve("mapped"));
    try (Arena arena = Arena.ofConfined();
        FileChannel file =
            FileChannel.open(
                volume.resolve("mapped"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      MemorySegment pages = file.map(FileChannel.MapMode.READ_WRITE, 0, SIZE, arena);
      pages.fill((byte) 1);
      receiver.copy("", false);
      pages.fill((byte) 2);
    }
    receiver.copy("", true);
    assertThat(copy.resolve("mapped")).hasSameBinaryContentAs(volume.resolve("mapped"));
  }

  @Test
  void doesNotReadAFileThatHasNotChanged() throws Exception {
    assumeTrue(!Files.getFileStore(volume).type().equals("tmpfs"), "on tmpfs, all files are read");
    write(volume.resolve("old"));
    receiver.copy("", false);
    write(copy.resolve("old"));
    receiver.copy("", true);
    assertThat(Files.mismatch(copy.resolve("old"), volume.resolve("old"))).isNotEqualTo(-1);

    // A restarted kubelet no longer knows what it has copied.
    receiver("0").copy("", true);
    assertThat(copy.resolve("old")).hasSameBinaryContentAs(volume.resolve("old"));
  }

  @Test
  void keepsHoles() throws Exception {
    try (var file = new RandomAccessFile(volume.resolve("sparse").toFile(), "rw")) {
      file.seek(20 << 20);
      file.write(1);
    }
    receiver.copy("", true);
    assertThat(copy.resolve("sparse")).hasSize((20 << 20) + 1);
    assertThat(DiskUsage.of(copy).bytes()).isLessThan(1 << 20);
  }

  @Test
  void refusesBeforeItWritesIfTheDiskHasNoRoom() throws IOException {
    write(volume.resolve("file"));
    assertThatThrownBy(() -> receiver("1Ei").copy("", false))
        .isInstanceOf(MoveRefusedException.class)
        .hasMessageStartingWith("has room for 0");
    assertThat(copy).isEmptyDirectory();
  }

  private void change() throws IOException {
    Path path = anyPath();
    Path other = anyPath();
    boolean isFile = Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
    boolean exists = Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    boolean areApart = !path.startsWith(other) && !other.startsWith(path);
    int kind = random.nextInt(12);
    if (kind < 3 && (isFile || !exists)) {
      write(path);
    } else if (kind == 3 && !exists) {
      Files.createDirectory(path);
    } else if (kind == 4 && !exists) {
      Files.createSymbolicLink(path, Path.of(random.nextBoolean() ? "/etc" : "../a"));
    } else if (kind == 5 && isFile && areApart) {
      TreeDeleter.delete(other);
      Files.createLink(other, path);
    } else if (kind == 6 && isFile) {
      // The same content in a new inode breaks a hard link.
      Path temporary = Files.copy(path, volume.resolve("new"), StandardCopyOption.COPY_ATTRIBUTES);
      Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    } else if (kind == 7 && exists && areApart && Files.exists(other, LinkOption.NOFOLLOW_LINKS)) {
      Path temporary = Files.move(path, volume.resolve("new"));
      Files.move(other, path);
      Files.move(temporary, other);
    } else if (kind == 8 && exists && !Files.isSymbolicLink(path)) {
      Files.setAttribute(path, "unix:uid", random.nextInt(70_000));
      Files.setAttribute(path, "unix:gid", random.nextInt(70_000));
      Files.setAttribute(path, "unix:mode", random.nextInt(010000));
    } else if (kind == 9 && isFile) {
      Files.setAttribute(path, "user:k" + random.nextInt(2), new byte[] {(byte) random.nextInt()});
    } else if (kind == 10 && random.nextBoolean()) {
      TreeDeleter.delete(path);
    } else if (kind == 11 && !exists) {
      var _ = CommandRunner.run("mkfifo", path.toString());
    }
  }

  /** Returns a path whose parent is a real directory. */
  private Path anyPath() {
    Path path = volume.resolve(NAMES.get(random.nextInt(NAMES.size())));
    while (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && random.nextInt(4) > 0) {
      path = path.resolve(NAMES.get(random.nextInt(NAMES.size())));
    }
    return path;
  }

  /** Overwrites in place, partly with zeros, and sets the time back. */
  private void write(Path file) throws IOException {
    byte[] content = new byte[SIZE];
    random.nextBytes(content);
    int zeros = random.nextInt(3) * 4096;
    Arrays.fill(content, zeros, zeros + 4096, (byte) 0);
    Files.write(file, content, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    Files.setLastModifiedTime(file, TIME);
  }

  private static SortedMap<String, String> describe(Path root) throws IOException {
    SortedMap<String, String> entries = new TreeMap<>();
    Map<Object, Path> firstLinks = new HashMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted().toList()) {
        var text =
            new StringBuilder(
                new TreeMap<>(
                        Files.readAttributes(
                            path, "unix:uid,gid,mode,lastModifiedTime", LinkOption.NOFOLLOW_LINKS))
                    .toString());
        if (Files.isSymbolicLink(path)) {
          text.append(Files.readSymbolicLink(path));
        } else if (Files.isRegularFile(path)) {
          text.append(Arrays.hashCode(Files.readAllBytes(path)));
          text.append(
              firstLinks.computeIfAbsent(
                  Files.getAttribute(path, "unix:ino"), _ -> root.relativize(path)));
          for (String name :
              new TreeSet<>(
                  Files.getFileAttributeView(path, UserDefinedFileAttributeView.class).list())) {
            text.append(name)
                .append(Arrays.toString((byte[]) Files.getAttribute(path, "user:" + name)));
          }
        }
        entries.put(root.relativize(path).toString(), text.toString());
      }
    }
    return entries;
  }
}
