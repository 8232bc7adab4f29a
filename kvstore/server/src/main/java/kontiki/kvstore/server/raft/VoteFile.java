package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import kontiki.base.files.DurableFiles;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes a member's term and vote, in the format of Ratis and in its place. Ratis renames the new
 * file into place even if writing it has failed, so a full disk leaves an empty file. It also does
 * not sync the directory, so a member could vote twice after a power failure. Thread-safe.
 */
final class VoteFile implements RaftStorageMetadataFile {
  private final Path file;
  private final Consumer<Throwable> onFailure;
  private RaftStorageMetadata stored;

  private VoteFile(Path file, RaftStorageMetadata stored, Consumer<Throwable> onFailure) {
    this.file = file;
    this.stored = stored;
    this.onFailure = onFailure;
  }

  /**
   * Makes an initialized storage use this class.
   *
   * @param onFailure must stop the member, because Ratis would go on in a term that is not stored
   */
  static void install(RaftStorage storage, Consumer<Throwable> onFailure) throws IOException {
    Path file = storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta");
    VoteFile votes = new VoteFile(file, storage.getMetadataFile().getMetadata(), onFailure);
    try {
      Object reference = field(field(storage, "metaFile"), "ref");
      AtomicReference.class.getMethod("set", Object.class).invoke(reference, votes);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis has no RaftStorageImpl.metaFile", e);
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  @Override
  public synchronized RaftStorageMetadata getMetadata() {
    return stored;
  }

  @Override
  public void persist(RaftStorageMetadata metadata) throws IOException {
    try {
      write(metadata);
    } catch (IOException failed) {
      // Ratis interrupts the thread of an election that it no longer needs.
      if (!Thread.currentThread().isInterrupted()) {
        onFailure.accept(failed);
      }
      throw failed;
    }
  }

  private synchronized void write(RaftStorageMetadata metadata) throws IOException {
    if (!metadata.equals(stored)) {
      String text = "term=" + metadata.getTerm() + "\nvotedFor=" + metadata.getVotedFor() + "\n";
      DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8));
      stored = metadata;
    }
  }
}
