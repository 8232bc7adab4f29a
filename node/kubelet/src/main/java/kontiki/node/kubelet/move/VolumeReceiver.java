package kontiki.node.kubelet.move;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.base.process.CommandRunner;
import kontiki.base.text.Units;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.volume.VolumeDiskReporter;
import kontiki.orchestrator.objects.volume.VolumeDisk;

/** Pulls a volume from its old node with rsync, and never fills this node's disk. */
final class VolumeReceiver implements MoveHost.Receiver {
  /** rsync's exit codes for files that changed or vanished while it read them. */
  private static final Set<Integer> INCOMPLETE_FILES = Set.of(23, 24);

  private static final long BYTES_BETWEEN_SPACE_CHECKS = 4 << 20;

  private final Path directory;
  private final Connector connector;
  private final VolumeDiskReporter disk;
  private final FileVersions versions = new FileVersions();
  private final AtomicLong receivedBytes = new AtomicLong();
  private volatile long volumeBytes;
  private volatile boolean hasReceivedAll;

  /** Both directions of a connection to a {@link VolumeSender}. */
  record Connection(InputStream in, OutputStream out, Closeable socket) {}

  interface Connector {
    Connection connect(String source, boolean isLast) throws IOException;
  }

  VolumeReceiver(Path directory, Connector connector, VolumeDiskReporter disk) {
    this.directory = directory;
    this.connector = connector;
    this.disk = disk;
  }

  @Override
  public void copy(String source, boolean isLast) throws IOException, InterruptedException {
    receivedBytes.set(0);
    hasReceivedAll = false;
    Rsync.awaitEarlierReceivers(directory);
    Connection connection = connector.connect(source, isLast);
    try (var _ = connection.socket()) {
      FileVersions.Listing listing = versions.read(new DataInputStream(connection.in()));
      FileVersions.Size have = versions.markOutdated(directory, listing);
      VolumeDisk space = disk.report();
      requireRoom(space, listing.size, have);
      volumeBytes = listing.size.bytes();
      CommandRunner.Result result =
          Rsync.receive(
              directory,
              listing.size.hasHoles(),
              connection.in(),
              connection.out(),
              bytes -> received(bytes, space));
      if (!result.isSuccess() && (isLast || !INCOMPLETE_FILES.contains(result.exitCode()))) {
        throw new IOException(result.firstError());
      }
      hasReceivedAll = true;
    }
  }

  private static void requireRoom(VolumeDisk space, FileVersions.Size need, FileVersions.Size have)
      throws MoveRefusedException {
    if (!space.bytes().hasRoomFor(need.bytes() - have.bytes())) {
      long room = Math.max(0, space.bytes().available() - space.bytes().reserved() + have.bytes());
      throw new MoveRefusedException(
          "has room for %s, but the volume holds %s"
              .formatted(Units.formatSize(room), Units.formatSize(need.bytes())));
    }
    if (!space.inodes().hasRoomFor(need.inodes() - have.inodes())) {
      throw new MoveRefusedException(
          "has too few free inodes for the volume's %d files".formatted(need.inodes()));
    }
  }

  private void received(int bytes, VolumeDisk space) throws IOException {
    long total = receivedBytes.addAndGet(bytes);
    if (total % BYTES_BETWEEN_SPACE_CHECKS < bytes
        && FilesystemSpace.of(directory).availableBytes() < space.bytes().reserved()) {
      throw new MoveRefusedException("has run out of disk space during the copy");
    }
  }

  @Override
  public String progress() {
    if (hasReceivedAll) {
      return "writing the files to disk";
    }
    long bytes = receivedBytes.get();
    return bytes == 0
        ? "listing the files"
        : "received %s, the volume holds %s"
            .formatted(Units.formatSize(bytes), Units.formatSize(volumeBytes));
  }
}
