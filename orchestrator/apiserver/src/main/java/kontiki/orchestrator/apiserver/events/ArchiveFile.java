package kontiki.orchestrator.apiserver.events;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import kontiki.base.files.DurableFiles;

/**
 * A file of one namespace's events. It is appended to as {@code START.ndjson}, and then replaced by
 * {@code START.ndjson.gz}.
 *
 * @param start when the file was begun, in milliseconds since the epoch
 * @param bytes the size on disk
 */
record ArchiveFile(Path directory, long start, boolean compressed, long bytes, Instant lastWrite) {
  /** A file of this size is compressed. Small files let the size budget be met closely. */
  static final int FULL_BYTES = 256 << 10;

  /** Space is counted in file system blocks, so that the budget also bounds the number of files. */
  static final int BLOCK_BYTES = 4096;

  private static final Pattern NAME = Pattern.compile("(\\d{1,18})\\.ndjson(\\.gz)?");

  /** Returns empty if the name is not that of an archive file. */
  static Optional<ArchiveFile> of(Path file) throws IOException {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    if (!name.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new ArchiveFile(
            Objects.requireNonNull(file.getParent()),
            Long.parseLong(name.group(1)),
            name.group(2) != null,
            Files.size(file),
            Files.getLastModifiedTime(file).toInstant()));
  }

  Path path() {
    return path(compressed);
  }

  Path path(boolean gzip) {
    return directory.resolve(start + (gzip ? ".ndjson.gz" : ".ndjson"));
  }

  long diskBytes() {
    return Math.ceilDiv(bytes, BLOCK_BYTES) * BLOCK_BYTES;
  }

  /** Returns the uncompressed content, even if the file has been compressed in the meantime. */
  byte[] read() throws IOException {
    try (InputStream file = Files.newInputStream(path());
        InputStream in = compressed ? new GZIPInputStream(file) : file) {
      return in.readNBytes(FULL_BYTES + ArchivedEvent.MAX_LINE_BYTES);
    } catch (NoSuchFileException e) {
      // A compressed file is missing only if it has expired.
      return compressed
          ? new byte[0]
          : new ArchiveFile(directory, start, true, bytes, lastWrite).read();
    }
  }

  /** Replaces the file with its compressed form. After a crash, both may exist. */
  ArchiveFile compress() throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(content)) {
      out.write(read());
    }
    DurableFiles.write(path(true), content.toByteArray());
    Files.setLastModifiedTime(path(true), FileTime.from(lastWrite));
    Files.delete(path(false));
    return new ArchiveFile(directory, start, true, content.size(), lastWrite);
  }
}
