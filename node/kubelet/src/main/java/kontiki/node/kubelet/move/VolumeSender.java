package kontiki.node.kubelet.move;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import kontiki.base.process.CommandRunner;
import kontiki.pki.transport.Headers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one pass of a move on the old node: the versions of the files, and then rsync. */
public final class VolumeSender {
  /** The protocol that {@code GET /volumecopy/HANDLE} upgrades its connection to. */
  public static final Headers UPGRADE =
      Headers.of("connection", "Upgrade").with("upgrade", "kontiki-volume-copy/1");

  private static final Path BOOT_ID_FILE = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Logger LOG = LoggerFactory.getLogger(VolumeSender.class);

  private VolumeSender() {}

  /** Blocks until the pass has ended. The new node learns of errors through the connection. */
  public static void send(
      Path directory, boolean isLast, Instant now, InputStream in, OutputStream out)
      throws IOException, InterruptedException {
    // The versions before the last pass are only compared with earlier ones.
    if (!isLast) {
      Rsync.syncFilesystem(directory);
    }
    FileVersions.write(
        directory,
        Files.readString(BOOT_ID_FILE),
        now.minus(FileVersions.SETTLING_TIME),
        new DataOutputStream(new BufferedOutputStream(out)));
    CommandRunner.Result result = Rsync.send(directory, in, out);
    if (!result.isSuccess()) {
      LOG.info("path={} event=volume-not-sent error={}", directory, result.firstError());
    }
  }
}
