package kontiki.kvstore.server.raft.checkpoint;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.rocks.EngineException;
import kontiki.kvstore.mvcc.rocks.TableFile;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;
import kontiki.kvstore.server.raft.PeerMessage;

/**
 * Serves checkpoints to followers that have fallen behind this member's log, at most one per
 * follower. A checkpoint consists of hard links, so it uses little space until the storage engine
 * rewrites its files. Thread-safe.
 */
public final class CheckpointProvider {
  private final Path directory;
  private final Consumer<Throwable> onFault;
  // Keyed by follower ID.
  private final TreeMap<Long, Offer> offers = new TreeMap<>();
  private long lastId;

  /**
   * Removes anything that a crash left in {@code directory}.
   *
   * @param onFault called if this member's own files turn out to be corrupt
   */
  public CheckpointProvider(Path directory, Consumer<Throwable> onFault) throws IOException {
    this.directory = directory;
    this.onFault = onFault;
    DurableFiles.deleteTree(directory);
    Files.createDirectories(directory);
  }

  private record Offer(Path path, CheckpointManifest files) {}

  /** Creates a checkpoint for the follower, replacing its previous one. */
  public synchronized CheckpointManifest open(long follower, MvccStore store) {
    try {
      close(follower);
      long id = ++lastId;
      Path path = directory.resolve(Long.toString(id));
      store.checkpoint(path);
      List<CheckpointManifest.File> files = new ArrayList<>();
      try (Stream<Path> list = Files.list(path)) {
        for (Iterator<Path> it = list.sorted().iterator(); it.hasNext(); ) {
          Path file = it.next();
          files.add(new CheckpointManifest.File(file.getFileName().toString(), Files.size(file)));
        }
      }
      CheckpointManifest offer = new CheckpointManifest(id, files);
      offers.put(follower, new Offer(path, offer));
      Failpoints.hit(Failpoint.SNAP_BEFORE_SEND);
      return offer;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a checkpoint for a follower", e);
    }
  }

  public byte[] read(PeerMessage.CheckpointRead request) {
    Failpoints.hit(Failpoint.SNAP_DURING_SEND);
    Offer offer = offer(request.checkpoint());
    CheckpointManifest.File file = offer.files.files().get(request.file());
    if (request.offset() == 0) {
      verify(offer.path.resolve(file.name()));
    }
    long left = Math.max(0, file.size() - request.offset());
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(request.length(), left));
    try (FileChannel channel =
        FileChannel.open(offer.path.resolve(file.name()), StandardOpenOption.READ)) {
      while (buffer.hasRemaining()
          && channel.read(buffer, request.offset() + buffer.position()) >= 0) {
        continue;
      }
      return buffer.array();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read checkpoint file " + file.name(), e);
    }
  }

  /**
   * Verifies a file before it is sent, so that corruption does not spread to the follower and
   * surface there later.
   */
  private void verify(Path file) {
    try {
      TableFile.verify(file);
    } catch (EngineException e) {
      onFault.accept(e);
      throw e;
    }
  }

  private synchronized Offer offer(long id) {
    return offers.values().stream()
        .filter(offer -> offer.files.id() == id)
        .findAny()
        .orElseThrow(() -> new IllegalStateException("checkpoint " + id + " no longer exists"));
  }

  /** Deletes the follower's checkpoint. */
  public synchronized void close(long follower) {
    Offer offer = offers.remove(follower);
    if (offer != null) {
      try {
        DurableFiles.deleteTree(offer.path);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot delete a follower's checkpoint", e);
      }
    }
  }
}
