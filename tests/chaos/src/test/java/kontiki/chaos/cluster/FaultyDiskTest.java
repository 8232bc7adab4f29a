package kontiki.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultyDiskTest {
  private static final int MEBIBYTES = 64;

  @TempDir Path directory;

  /** Without the repair, a member would lose files long after its disk has been healed. */
  @Test
  void repairsFileSystemAfterDiskErrors() throws Exception {
    String refusal = FaultyDisk.unsupportedReason().orElse("");
    assumeTrue(refusal.isEmpty(), () -> "no disk can be made to fail here: " + refusal);
    Path place = directory.resolve("disk");
    try (FaultyDisk disk = FaultyDisk.mount(place, directory, MEBIBYTES)) {
      Files.writeString(device(place).resolve("trigger_fs_error"), "a test");
      assertThat(new ProcessBuilder("sync", "-f", place.toString()).start().waitFor()).isZero();
      disk.restorePower();
      assertThat(state()).containsPattern("Filesystem state: +clean\n");
    }
  }

  @Test
  void blocksWritesUntilStallIsHealed() throws Exception {
    String refusal = FaultyDisk.unsupportedReason().orElse("");
    assumeTrue(refusal.isEmpty(), () -> "no disk can be made to fail here: " + refusal);
    Path file = directory.resolve("disk/file");
    try (FaultyDisk disk = FaultyDisk.mount(file.getParent(), directory, MEBIBYTES)) {
      disk.stall();
      Process writer = new ProcessBuilder("touch", file.toString()).start();
      assertThat(writer.waitFor(1, TimeUnit.SECONDS)).isFalse();
      disk.heal();
      assertThat(writer.waitFor()).isZero();
      assertThat(file).exists();
    }
  }

  /** Returns the sysfs directory of the file system mounted at a path. */
  private static Path device(Path place) throws IOException {
    String mount =
        Files.readAllLines(Path.of("/proc/self/mounts")).stream()
            .filter(line -> line.split(" ")[1].equals(place.toString()))
            .findFirst()
            .orElseThrow();
    return Path.of("/sys/fs/ext4").resolve(Path.of(mount.split(" ")[0]).getFileName());
  }

  private String state() throws IOException {
    try (DirectoryStream<Path> images = Files.newDirectoryStream(directory, "*.forgetful-disk")) {
      Process look =
          new ProcessBuilder("dumpe2fs", "-h", images.iterator().next().toString())
              .redirectErrorStream(true)
              .start();
      return new String(look.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
