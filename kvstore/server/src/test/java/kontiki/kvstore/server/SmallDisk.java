package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** A small file system, unmounted on close. Requires root. */
final class SmallDisk implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 << 10;

  private final Path path;

  private SmallDisk(Path path) {
    this.path = path;
  }

  /** Skips the test if mounting is not permitted. */
  static SmallDisk mount(Path path, int mebibytes) throws IOException, InterruptedException {
    Files.createDirectories(path);
    String refusal =
        run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", path.toString());
    Assumptions.assumeTrue(refusal.isEmpty(), "cannot mount a small disk: " + refusal);
    return new SmallDisk(path);
  }

  /** Like {@link #mount}, but with ext4 in an image file instead of memory. */
  static SmallDisk ext4(Path path, int mebibytes) throws IOException, InterruptedException {
    SmallDisk disk = new SmallDisk(Files.createDirectories(path));
    String refusal = disk.shell("mkfs.ext4 -q \"$1\" " + mebibytes + "M; mount \"$1\" \"$0\"");
    Assumptions.assumeTrue(refusal.isEmpty(), "no disk can be mounted: " + refusal);
    return disk;
  }

  /** Discards what is only in the page cache of an ext4 disk, which must not be in use. */
  void cutPower() throws IOException, InterruptedException {
    assertThat(
            shell("cp \"$1\" \"$1.cut\"; umount \"$0\"; mv \"$1.cut\" \"$1\"; mount \"$1\" \"$0\""))
        .isEmpty();
  }

  /** Blocks all writes to an ext4 disk until the result is closed. */
  Closeable freeze() throws IOException, InterruptedException {
    assertThat(shell("fsfreeze -f \"$0\"")).isEmpty();
    return () -> {
      Process thaw = new ProcessBuilder("fsfreeze", "-u", path.toString()).start();
      assertThat(thaw.onExit().join().exitValue()).isZero();
    };
  }

  /** Overwrites a text on an ext4 disk with zeros. The page cache keeps it, in a clean page. */
  void eraseBelowCache(String text) throws IOException, InterruptedException {
    String script =
        """
        sync -f "$0"
        found=$(LC_ALL=C grep -Fabom1 %s "$1")
        dd if=/dev/zero of="$1" bs=1 seek="${found%%%%:*}" count=%d conv=notrunc
        """;
    assertThat(shell(script.formatted(text, text.length()))).isEmpty();
  }

  /** Runs a script with the mount point as $0 and the image as $1. Returns its error, if any. */
  private String shell(String script) throws IOException, InterruptedException {
    return run("sh", "-ec", script, path.toString(), path + ".image");
  }

  Path path() {
    return path;
  }

  /** Writes a file until only {@code leaveBytes} are free. */
  Path fill(long leaveBytes) throws IOException {
    Path filler = path.resolve("filler");
    try (OutputStream out = Files.newOutputStream(filler)) {
      byte[] chunk = new byte[CHUNK_BYTES];
      while (Files.getFileStore(path).getUsableSpace() > leaveBytes) {
        out.write(chunk);
      }
    } catch (IOException e) {
      if (leaveBytes > 0) {
        throw e;
      }
    }
    return filler;
  }

  private static String run(String... command) throws IOException, InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
    } catch (IOException e) {
      return e.toString();
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() == 0 ? "" : output.strip() + " ";
  }

  @Override
  public void close() throws IOException {
    try {
      String refusal = run("umount", "--lazy", path.toString());
      if (!refusal.isEmpty()) {
        throw new IOException(refusal);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
