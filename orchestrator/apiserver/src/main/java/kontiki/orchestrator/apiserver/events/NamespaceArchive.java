package kontiki.orchestrator.apiserver.events;

import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import kontiki.base.files.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one namespace, oldest first. One thread writes; any thread may call {@link #files}.
 */
final class NamespaceArchive {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceArchive.class);

  private final Path directory;
  private final List<ArchiveFile> files = new CopyOnWriteArrayList<>();
  private long diskBytes;
  private boolean unsynced;

  NamespaceArchive(Path directory) {
    this.directory = directory;
  }

  /** Reads the directory, and removes what an interrupted write has left. */
  void recover() throws IOException {
    List<ArchiveFile> found = new ArrayList<>();
    for (Path path : list(directory)) {
      ArchiveFile file = ArchiveFile.of(path).orElse(null);
      if (file == null || (!file.compressed() && Files.exists(file.path(true)))) {
        DurableFiles.deleteTree(path);
      } else {
        found.add(file.compressed() ? file : withoutUnfinishedLine(file));
      }
    }
    found.sort(Comparator.comparingLong(ArchiveFile::start));
    files.addAll(found);
    diskBytes = found.stream().mapToLong(ArchiveFile::diskBytes).sum();
  }

  static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  private static ArchiveFile withoutUnfinishedLine(ArchiveFile file) throws IOException {
    long length =
        ArchivedEvent.lines(file.read()).stream().mapToLong(line -> line.length + 1L).sum();
    if (length < file.bytes()) {
      try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
        channel.truncate(length);
      }
    }
    return new ArchiveFile(file.directory(), file.start(), false, length, file.lastWrite());
  }

  List<ArchiveFile> files() {
    return List.copyOf(files);
  }

  boolean isEmpty() {
    return files.isEmpty();
  }

  /** Includes a block for the directory. */
  long diskBytes() {
    return files.isEmpty() ? 0 : diskBytes + ArchiveFile.BLOCK_BYTES;
  }

  /** Returns the revision of the last event that was written, or 0. */
  long lastRevision() throws IOException {
    for (ArchiveFile file : files().reversed()) {
      try {
        for (byte[] line : ArchivedEvent.lines(file.read()).reversed()) {
          ArchivedEvent event = ArchivedEvent.parse(line);
          if (event != null) {
            return event.revision();
          }
        }
      } catch (ZipException | EOFException e) {
        LOG.warn(
            "skipping a damaged event archive file file={} cause={}", file.path(), e.toString());
      }
    }
    return 0;
  }

  void append(byte[] line, Instant now) throws IOException {
    if (files.isEmpty() || files.getLast().compressed()) {
      Files.createDirectories(directory);
      long start = Math.max(now.toEpochMilli(), files.isEmpty() ? 0 : files.getLast().start() + 1);
      files.add(new ArchiveFile(directory, start, false, 0, now));
    }
    ArchiveFile last = files.getLast();
    Files.write(last.path(), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    unsynced = true;
    replaceLast(new ArchiveFile(directory, last.start(), false, last.bytes() + line.length, now));
    if (files.getLast().bytes() >= ArchiveFile.FULL_BYTES) {
      replaceLast(files.getLast().compress());
    }
  }

  private void replaceLast(ArchiveFile file) {
    diskBytes += file.diskBytes() - files.set(files.size() - 1, file).diskBytes();
  }

  /** Syncs the current file, compresses it if it is old, and deletes the expired files. */
  void maintain(Instant compressBefore, Instant deleteBefore) throws IOException {
    while (!files.isEmpty() && files.getFirst().lastWrite().isBefore(deleteBefore)) {
      deleteOldest();
    }
    if (files.isEmpty() || files.getLast().compressed()) {
      return;
    }
    if (files.getLast().start() < compressBefore.toEpochMilli()) {
      replaceLast(files.getLast().compress());
    } else if (unsynced) {
      DurableFiles.sync(files.getLast().path());
      DurableFiles.sync(directory);
    }
    unsynced = false;
  }

  /**
   * Frees some space: by compressing the only file if that helps, or else by deleting the oldest.
   */
  void shrink() throws IOException {
    ArchiveFile oldest = files.getFirst();
    if (files.size() == 1 && !oldest.compressed() && oldest.bytes() > ArchiveFile.BLOCK_BYTES) {
      replaceLast(oldest.compress());
    } else {
      deleteOldest();
    }
  }

  /** Deletes the oldest file, and with the last one the directory. */
  private void deleteOldest() throws IOException {
    ArchiveFile oldest = files.removeFirst();
    diskBytes -= oldest.diskBytes();
    Files.deleteIfExists(oldest.path());
    if (files.isEmpty()) {
      DurableFiles.deleteTree(directory);
    }
  }
}
