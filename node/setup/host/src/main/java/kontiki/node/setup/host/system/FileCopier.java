package kontiki.node.setup.host.system;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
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

  private final boolean clones;
  private final Deadline deadline;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final BlockingQueue<Buffers> idle = new ArrayBlockingQueue<>(THREADS);
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  private record Buffers(ByteBuffer wanted, ByteBuffer found) {}

  FileCopier(boolean clones, Deadline deadline) {
    this.clones = clones;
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
        if (clones) {
          Files.deleteIfExists(target);
          input.cloneTo(Files.createFile(target));
        } else {
          update(input.path(), target, size, buffers);
        }
      } catch (IOException failed) {
        failure.compareAndSet(null, failed);
      } finally {
        idle.add(buffers);
      }
    });
  }

  private void update(Path source, Path target, long size, Buffers buffers) throws IOException {
    try (FileChannel in = FileChannel.open(source);
        RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw")) {
      file.setLength(size);
      FileChannel out = file.getChannel();
      for (long position = 0; position < size; position += BUFFER_BYTES) {
        deadline.check("copying the files");
        ByteBuffer wanted = read(in, position, size, buffers.wanted());
        ByteBuffer found = read(out, position, size, buffers.found());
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
  private static ByteBuffer read(FileChannel file, long position, long size, ByteBuffer buffer)
      throws IOException {
    buffer.clear().limit((int) Math.min(BUFFER_BYTES, size - position));
    for (int count = 0; count >= 0 && buffer.hasRemaining(); ) {
      count = file.read(buffer, position + buffer.position());
    }
    return buffer.flip();
  }

  private static void write(FileChannel file, long position, ByteBuffer bytes) throws IOException {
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
