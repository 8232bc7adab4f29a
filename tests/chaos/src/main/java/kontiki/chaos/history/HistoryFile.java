package kontiki.chaos.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An append-only history file, written during the run. Any thread may call {@link #append}; lines
 * are written in the order in which those calls return. A dedicated thread does the writing, and a
 * full queue blocks callers instead of dropping lines.
 */
public final class HistoryFile implements AutoCloseable {

  private static final int QUEUE_LINES = 16_384;

  private final BlockingQueue<String> queue = new ArrayBlockingQueue<>(QUEUE_LINES, true);
  private final Path path;
  private final long startNanos = System.nanoTime();
  private final AtomicInteger processes = new AtomicInteger();
  private final Thread writer;
  private volatile boolean closing;
  private volatile boolean broken;

  private HistoryFile(Path path) {
    this.path = path;
    this.writer = Thread.ofPlatform().name("history-writer").unstarted(this::write);
  }

  /** Never overwrites a history: throws FileAlreadyExistsException if the file exists. */
  public static HistoryFile create(Path path) throws IOException {
    Files.writeString(path, "", StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    var file = new HistoryFile(path);
    file.writer.start();
    return file;
  }

  /** Returns the nanoseconds since this history was created. */
  public long nanos() {
    return System.nanoTime() - startNanos;
  }

  /** Returns a process number that is unique within this run. */
  public int newProcess() {
    return processes.incrementAndGet();
  }

  /** Appends an event, or throws IllegalStateException if the file is closed or unwritable. */
  public void append(HistoryEvent event) {
    if (closing || broken) {
      throw new IllegalStateException("the history " + path + " can no longer be written");
    }
    try {
      queue.put(HistoryCodec.print(event));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while writing the history", e);
    }
  }

  private void write() {
    try (var out = Files.newBufferedWriter(path, StandardOpenOption.APPEND)) {
      while (true) {
        String line = queue.poll(20, TimeUnit.MILLISECONDS);
        if (line != null) {
          out.write(line);
          out.write('\n');
        } else if (closing) {
          return;
        } else {
          out.flush();
        }
      }
    } catch (IOException | InterruptedException e) {
      broken = true;
      queue.clear();
    }
  }

  /** Waits until every appended line is on disk. */
  @Override
  public void close() throws IOException {
    closing = true;
    try {
      writer.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (broken) {
      throw new IOException("could not write all of " + path);
    }
  }

  /**
   * Reads a history. Ignores a truncated last line, which a killed writer can leave.
   *
   * @throws IllegalArgumentException if a line is not a valid event, with its line number
   */
  public static RunHistory read(Path path) throws IOException {
    var events = new ArrayList<HistoryEvent>();
    try (var lines = Files.lines(path)) {
      for (var iterator = lines.iterator(); iterator.hasNext(); ) {
        String line = iterator.next();
        try {
          events.add(HistoryCodec.parse(line));
        } catch (IllegalArgumentException e) {
          if (iterator.hasNext()) {
            throw new IllegalArgumentException(
                path + ":" + (events.size() + 1) + ": " + e.getMessage(), e);
          }
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new RunHistory(events);
  }
}
