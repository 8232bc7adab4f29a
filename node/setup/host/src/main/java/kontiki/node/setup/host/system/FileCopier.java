package kontiki.node.setup.host.system;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.base.time.Deadline;
import kontiki.node.kubelet.files.PathHandle;
import org.jspecify.annotations.Nullable;

/**
 * Makes the contents of files equal to those of others, several at a time. It makes reflinks, or
 * else writes only the blocks that differ, which also keeps holes. Use it from one thread.
 */
final class FileCopier implements AutoCloseable {
  private static final int THREADS = Math.min(8, Runtime.getRuntime().availableProcessors());
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int BLOCK_BYTES = 8 << 10;

  private final Method method;
  private final boolean isLast;
  private final Deadline deadline;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final BlockingQueue<Buffers> idle = new ArrayBlockingQueue<>(THREADS);
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /** How contents are copied, which depends on the file system. */
  enum Method {
    WRITE_CHANGES,
    CLONE,
    /** Like {@link #CLONE} for small files, and with a {@link ReflinkUpdater} for large ones. */
    CLONE_CHANGES,
    /** Writes a reflink onto itself, which gives it its own blocks, except for those of zeros. */
    UNSHARE;

    /** Returns whether an earlier copy of a file that has changed since is worth nothing. */
    boolean clonesWhole(long size) {
      return this == CLONE || (this == CLONE_CHANGES && size <= ReflinkUpdater.MAX_RANGE_BYTES);
    }
  }

  private record Buffers(ByteBuffer wanted, ByteBuffer found) {}

  /**
   * @param isLast whether these targets will not be updated again
   */
  FileCopier(Method method, boolean isLast, Deadline deadline) {
    this.isLast = isLast;
    this.method = method;
    this.deadline = deadline;
    for (int i = 0; i < THREADS; i++) {
      idle.add(
          new Buffers(
              ByteBuffer.allocateDirect(BUFFER_BYTES), ByteBuffer.allocateDirect(BUFFER_BYTES)));
    }
  }

  /** Starts a copy, once a thread is free. The caller may then close the source. */
  void start(PathHandle source, Path target) throws IOException {
    Buffers buffers;
    try {
      buffers = idle.take();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while copying files");
    }
    long size = source.status().size();
    PathHandle input = source.openForReading();
    threads.execute(() -> {
      try (input) {
        if (method.clonesWhole(size)) {
          ReflinkUpdater.discard(target);
          input.cloneTo(Files.createFile(target));
        } else if (method == Method.CLONE_CHANGES) {
          updateReflink(input, target);
        } else {
          update(input.path(), target, size, buffers);
        }
      } catch (IOException failed) {
        failure.compareAndSet(null, failed);
      } catch (RuntimeException | Error unexpected) {
        failure.compareAndSet(
            null, new IOException("cannot copy a file: " + unexpected, unexpected));
      } finally {
        idle.add(buffers);
      }
    });
  }

  private void updateReflink(PathHandle source, Path target) throws IOException {
    var updater = new ReflinkUpdater(source, target, deadline);
    try {
      updater.update();
    } catch (IOException failed) {
      // A range cannot be cloned from a file that has shrunk. It has a new ctime, so it is redone.
      if (isLast
          || Files.getAttribute(source.path(), "unix:ctime")
              .equals(FileTime.from(source.status().changed()))) {
        throw failed;
      }
    }
    if (!isLast) {
      updater.saveExtents();
    }
  }

  private void update(Path source, Path target, long size, Buffers buffers) throws IOException {
    try (FileChannel in = FileChannel.open(source);
        RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw")) {
      file.setLength(size);
      FileChannel out = file.getChannel();
      for (long position = 0; position < size; position += BUFFER_BYTES) {
        deadline.check("copying the files");
        ByteBuffer wanted = read(in, position, size, buffers.wanted());
        // A buffer that has never been read into has zeros.
        ByteBuffer found =
            method == Method.UNSHARE ? buffers.found() : read(out, position, size, buffers.found());
        int differsFrom = 0;
        for (int offset = 0; offset < wanted.limit(); offset += BLOCK_BYTES) {
          int length = Math.min(BLOCK_BYTES, wanted.limit() - offset);
          if (wanted.slice(offset, length).equals(found.slice(offset, length))) {
            write(out, position + differsFrom, wanted.slice(differsFrom, offset - differsFrom));
            differsFrom = offset + length;
          }
        }
        write(out, position + differsFrom, wanted.position(differsFrom));
      }
    }
  }

  /** Returns less than a full buffer only at the end of the file. */
  static ByteBuffer read(FileChannel file, long position, long size, ByteBuffer buffer)
      throws IOException {
    buffer.clear().limit((int) Math.min(buffer.capacity(), size - position));
    for (int count = 0; count >= 0 && buffer.hasRemaining(); ) {
      count = file.read(buffer, position + buffer.position());
    }
    return buffer.flip();
  }

  static void write(FileChannel file, long position, ByteBuffer bytes) throws IOException {
    for (long next = position; bytes.hasRemaining(); ) {
      next += file.write(bytes, next);
    }
  }

  /** Waits for all copies, and throws if one has failed. */
  @Override
  public void close() throws IOException {
    threads.close();
    IOException failed = failure.get();
    if (failed != null) {
      throw failed;
    }
  }
}
