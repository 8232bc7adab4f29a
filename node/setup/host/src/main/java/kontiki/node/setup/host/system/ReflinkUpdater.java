package kontiki.node.setup.host.system;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.base.time.Deadline;
import kontiki.node.kubelet.files.FileExtents;
import kontiki.node.kubelet.files.FileExtents.Extent;
import kontiki.node.kubelet.files.PathHandle;
import org.jspecify.annotations.Nullable;

/**
 * Updates a reflink of a large file, by cloning only the ranges that the two no longer share.
 *
 * <p>Each write to a shared block splits an extent, so backups fragment a busy database. Cloning an
 * extent takes over ten times as long as listing it.
 *
 * @param source open for reading
 */
record ReflinkUpdater(PathHandle source, Path target, Deadline deadline) {
  /** The source is locked while a range is cloned. */
  static final long MAX_RANGE_BYTES = 16 << 20;

  /** A multiple of any block size. */
  private static final long ALIGNMENT = 64 << 10;

  private static final Extent NONE = new Extent(Long.MAX_VALUE, Long.MAX_VALUE, 0);

  private interface Extents {
    @Nullable Extent next() throws IOException;
  }

  /** The target's extents, as {@link #saveExtents} last found them. */
  private static Path savedExtents(Path target) {
    return target.resolveSibling(target.getFileName() + ".extents");
  }

  /** Returns whether the directory's file system lists extents, which not all with reflinks do. */
  static boolean isSupported(Path directory) throws IOException {
    Path probe = Files.createTempFile(directory, "extents", "");
    try (PathHandle file = PathHandle.openForReading(probe)) {
      return new FileExtents(file).next() == null;
    } catch (IOException unsupported) {
      return false;
    } finally {
      Files.delete(probe);
    }
  }

  /** Deletes a target, if it exists. */
  static void discard(Path target) throws IOException {
    Files.deleteIfExists(savedExtents(target));
    Files.deleteIfExists(target);
  }

  /** Makes the target equal to the source, unless that changes meanwhile. */
  void update() throws IOException {
    long size = source.status().size();
    long aligned = size - size % ALIGNMENT;
    long kept;
    try (RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw")) {
      kept =
          Files.exists(savedExtents(target))
              ? Math.min(aligned, file.length() - file.length() % ALIGNMENT)
              : 0;
      file.setLength(kept);
      file.setLength(aligned);
    }
    try (PathHandle copy = PathHandle.openForWriting(target);
        var saved =
            new DataInputStream(
                kept == 0
                    ? InputStream.nullInputStream()
                    : new BufferedInputStream(Files.newInputStream(savedExtents(target))))) {
      Files.deleteIfExists(savedExtents(target));
      cloneChanges(copy, () -> kept == 0 ? null : read(saved, kept), aligned);
      if (size > aligned) {
        source.cloneRangeTo(copy, aligned, 0);
      }
    }
  }

  private void cloneChanges(PathHandle copy, Extents earlier, long end) throws IOException {
    Extents current = new FileExtents(source)::next;
    Extent now = new Extent(0, 0, 0);
    Extent before = now;
    long changedFrom = 0;
    for (long at = 0; at < end; ) {
      now = reaching(at, now, current);
      before = reaching(at, before, earlier);
      long next = Math.min(end, Math.min(boundary(now, at), boundary(before, at)));
      if (isSame(now, before, at)) {
        cloneRange(copy, changedFrom, at);
        changedFrom = next;
      }
      at = next;
    }
    cloneRange(copy, changedFrom, end);
  }

  /** Returns the first extent that ends after the offset. */
  private static Extent reaching(long offset, Extent last, Extents more) throws IOException {
    Extent extent = last;
    while (extent != null && extent.end() <= offset) {
      extent = more.next();
    }
    return extent == null ? NONE : extent;
  }

  private static long boundary(Extent extent, long offset) {
    return offset < extent.start() ? extent.start() : extent.end();
  }

  /** A block that both files have cannot have changed, because a write would have copied it. */
  private static boolean isSame(Extent now, Extent before, long offset) {
    if (offset < now.start() || offset < before.start()) {
      return offset < now.start() && offset < before.start();
    }
    return now.address() != FileExtents.UNKNOWN_ADDRESS
        && before.address() != FileExtents.UNKNOWN_ADDRESS
        && now.address() - now.start() == before.address() - before.start();
  }

  private void cloneRange(PathHandle copy, long start, long end) throws IOException {
    for (long at = start; at < end; at += MAX_RANGE_BYTES) {
      deadline.check("copying the files");
      source.cloneRangeTo(copy, at, Math.min(MAX_RANGE_BYTES, end - at));
    }
  }

  /** Prepares the next {@link #update}. The list is in a file, because it grows with the volume. */
  void saveExtents() throws IOException {
    try (PathHandle copy = PathHandle.openForReading(target);
        var out =
            new DataOutputStream(
                new BufferedOutputStream(Files.newOutputStream(savedExtents(target))))) {
      Extents extents = new FileExtents(copy)::next;
      for (Extent extent = extents.next(); extent != null; extent = extents.next()) {
        write(out, extent);
      }
      write(out, NONE);
    }
  }

  private static void write(DataOutputStream out, Extent extent) throws IOException {
    out.writeLong(extent.start());
    out.writeLong(extent.end());
    out.writeLong(extent.address());
  }

  /** Returns the next saved extent, as far as it is before the limit. */
  private static @Nullable Extent read(DataInputStream in, long limit) throws IOException {
    long start = in.readLong();
    return start >= limit ? null : new Extent(start, Math.min(in.readLong(), limit), in.readLong());
  }
}
