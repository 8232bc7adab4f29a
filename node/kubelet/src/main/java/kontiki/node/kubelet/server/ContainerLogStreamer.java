package kontiki.node.kubelet.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import kontiki.node.kubelet.runtime.PodPaths;
import org.jspecify.annotations.Nullable;

/**
 * Streams a container's log as {@code kubectl logs} shows it. Memory use is independent of the log
 * size and the options. Each call blocks its thread.
 */
final class ContainerLogStreamer {
  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * Selects the part of the log to return (API: PodLogOptions).
   *
   * @param tailLines the number of lines from the end; -1 for all
   * @param limitBytes the maximum number of bytes; -1 for no limit
   * @param stream All, Stdout or Stderr
   */
  record Options(
      boolean follow,
      boolean timestamps,
      long tailLines,
      long limitBytes,
      @Nullable Instant since,
      String stream) {}

  private final Options options;
  private final OutputStream out;
  private final CriLogDecoder printer;

  /** The open files, oldest first. */
  private final List<ContainerLogFile> files = new ArrayList<>();

  private ContainerLogStreamer(Options options, OutputStream out) {
    this.options = options;
    this.out = out;
    this.printer = new CriLogDecoder(options, out);
  }

  /**
   * Writes the log.
   *
   * @param file the current file; rotated files have the same name plus a suffix
   * @param running whether the container may still write
   */
  static void write(Path file, Options options, BooleanSupplier running, OutputStream out)
      throws IOException {
    ContainerLogStreamer logs = new ContainerLogStreamer(options, out);
    try {
      logs.open(file);
      logs.printAll();
      if (options.follow()) {
        logs.follow(file, running);
      }
    } finally {
      for (ContainerLogFile open : logs.files) {
        open.close();
      }
    }
  }

  /** Opens the files from newest to oldest, until they have enough lines for the tail. */
  private void open(Path newest) throws IOException {
    List<Path> paths = PodPaths.rotatedLogs(newest);
    paths.add(newest);
    long missing = options.tailLines();
    for (Path path : paths.reversed()) {
      ContainerLogFile file = ContainerLogFile.open(path);
      if (file != null) {
        files.addFirst(file);
        if (!options.follow()) {
          file.limitToCurrentSize();
        }
        if (options.tailLines() >= 0) {
          missing -= file.seekToLast(missing);
          if (missing == 0) {
            return;
          }
        }
      }
    }
  }

  private void printAll() throws IOException {
    for (ContainerLogFile file : files) {
      printer.beginFile(file.linesToSkip());
      print(file);
    }
    while (files.size() > 1) {
      files.removeFirst().close();
    }
  }

  private void print(ContainerLogFile file) throws IOException {
    try (InputStream in = file.stream()) {
      printer.print(in);
    }
    out.flush();
  }

  /** Follows the log until the container stops or the client disconnects. */
  private void follow(Path path, BooleanSupplier running) throws IOException {
    while (!printer.isAtLimit()) {
      boolean mayGrow = running.getAsBoolean();
      printNew(path);
      if (!mayGrow) {
        return;
      }
      try {
        Thread.sleep(POLL);
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void printNew(Path path) throws IOException {
    ContainerLogFile newest = ContainerLogFile.open(path);
    if (newest != null && !files.isEmpty() && newest.isSameAs(files.getLast())) {
      newest.close();
      print(files.getLast());
    } else if (newest != null) {
      files.add(newest);
      if (files.size() > 1) {
        // The log was rotated: finish the old file first.
        print(files.getFirst());
        files.removeFirst().close();
      }
      printer.beginFile(0);
      print(newest);
    }
  }
}
