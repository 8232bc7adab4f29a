package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.files.FastGzipOutputStream;
import kontiki.node.kubelet.files.PathHandle;
import org.jspecify.annotations.Nullable;

/**
 * A rotated file of a container log. Its name holds all that is known about it, so a rename changes
 * its state atomically: {@code N.log.TIME.NUMBER}, and {@code N.log.TIME.NUMBER.FIRST-LAST.gz} once
 * it is compressed.
 *
 * @param bytes the size on disk
 * @param times the time range of its lines; null if it is not compressed
 */
record LogSegment(long number, Path file, long bytes, @Nullable TimeRange times) {
  /** The prefix of files that are still being written. */
  static final String TEMPORARY = ".";

  /** The permissions that containerd gives a log. Any user can list {@code /var/log/pods}. */
  private static final Set<PosixFilePermission> PERMISSIONS =
      PosixFilePermissions.fromString("rw-r-----");

  private static final int BUFFER_BYTES = 64 * 1024;
  private static final Pattern NAME =
      Pattern.compile(
          "\\d+\\.log\\.\\d{8}-\\d{6}\\.(\\d{6,18})(?:\\.(\\d{1,11})-(\\d{1,11})\\.gz)?");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

  /** Returns the segment in this file, or empty if the file has another kind of name. */
  static Optional<LogSegment> of(Path file) throws IOException {
    Matcher name = NAME.matcher(file.getFileName().toString());
    if (!name.matches()) {
      return Optional.empty();
    }
    TimeRange times =
        name.group(2) == null
            ? null
            : new TimeRange(
                Instant.ofEpochSecond(Long.parseLong(name.group(2))),
                Instant.ofEpochSecond(Long.parseLong(name.group(3))));
    return Optional.of(new LogSegment(Long.parseLong(name.group(1)), file, sizeOf(file), times));
  }

  /** Returns the name that a log's current file gets when it is rotated. */
  static Path rotatedName(Path current, Instant now, long number) {
    return numbered(current.resolveSibling(current.getFileName() + "." + TIME.format(now)), number);
  }

  static Path numbered(Path file, long number) {
    String digits = Long.toString(number);
    String padding = "0".repeat(Math.max(0, 6 - digits.length()));
    return file.resolveSibling(file.getFileName() + "." + padding + digits);
  }

  /** Returns a file's size, or 0 if it does not exist. */
  static long sizeOf(Path file) {
    return file.toFile().length();
  }

  /** Opens a regular file. A pod that mounts the logs could replace one with a link or a pipe. */
  static FileChannel openRegular(Path path) throws IOException {
    try (PathHandle file = PathHandle.of(path)) {
      if (!file.status().isRegularFile()) {
        throw new IOException(path.getFileName() + " is not a regular file");
      }
      return FileChannel.open(file.path());
    }
  }

  boolean isCompressed() {
    return times != null;
  }

  /** Writes a compressed copy to the directory and syncs it. This file is left in place. */
  LogSegment copyCompressed(Path directory) throws IOException {
    Files.createDirectories(directory);
    Path temporary = directory.resolve(TEMPORARY + file.getFileName());
    try (InputStream in = Channels.newInputStream(openRegular(file))) {
      TimeRange range = times;
      String name = file.getFileName().toString();
      Files.createFile(temporary, PosixFilePermissions.asFileAttribute(PERMISSIONS));
      try (OutputStream out =
          Files.newOutputStream(temporary, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
        if (range == null) {
          range = compress(in, out);
          name +=
              "." + range.first().getEpochSecond() + "-" + range.last().getEpochSecond() + ".gz";
        } else {
          in.transferTo(out);
        }
      }
      DurableFiles.sync(temporary);
      Path copy = Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.sync(directory);
      return new LogSegment(number, copy, sizeOf(copy), range);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Compresses a log and returns its time range, widened to whole seconds. */
  private TimeRange compress(InputStream in, OutputStream target) throws IOException {
    long first = Long.MAX_VALUE;
    long last = Long.MIN_VALUE;
    byte[] buffer = new byte[BUFFER_BYTES];
    CriLineParser line = new CriLineParser();
    try (OutputStream out = new FastGzipOutputStream(target, BUFFER_BYTES)) {
      int kept = 0;
      for (int read; (read = in.readNBytes(buffer, kept, buffer.length - kept)) > 0; ) {
        out.write(buffer, kept, read);
        int length = kept + read;
        int start = 0;
        while (start < length) {
          int end = CriLineParser.lineEnd(buffer, start, length);
          if (line.parse(buffer, start, end)) {
            first = Math.min(first, line.epochSecond());
            last = Math.max(last, line.epochSecond());
          }
          if (end == length && start > 0) {
            break;
          }
          start = end + 1;
        }
        kept = Math.max(0, length - start);
        System.arraycopy(buffer, length - kept, buffer, 0, kept);
        LockSupport.parkNanos(1); // Lets other virtual threads use the carrier.
      }
    }
    if (first > last) {
      first = Math.max(0, Files.getLastModifiedTime(file).toInstant().getEpochSecond());
      last = first;
    }
    return new TimeRange(Instant.ofEpochSecond(first), Instant.ofEpochSecond(last + 1));
  }
}
