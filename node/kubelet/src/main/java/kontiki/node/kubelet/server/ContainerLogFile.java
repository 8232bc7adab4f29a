package kontiki.node.kubelet.server;

import com.google.common.io.ByteStreams;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.VirtualThreadYielder;
import org.jspecify.annotations.Nullable;

/** One open file of a container's log. It stays readable when rotation renames or deletes it. */
final class ContainerLogFile implements AutoCloseable {
  private final FileChannel channel;
  private final long inode;
  private final boolean compressed;
  private long linesToSkip;
  private long limit = Long.MAX_VALUE;

  private ContainerLogFile(FileChannel channel, long inode, boolean compressed) {
    this.channel = channel;
    this.inode = inode;
    this.compressed = compressed;
  }

  /** Opens a regular file, or returns null if it does not exist. */
  static @Nullable ContainerLogFile open(Path path) throws IOException {
    try (PathHandle file = PathHandle.of(path)) {
      if (!file.status().isRegularFile()) {
        throw new IOException(path.getFileName() + " is not a regular file");
      }
      return new ContainerLogFile(
          FileChannel.open(file.path()), file.status().inode(), path.toString().endsWith(".gz"));
    } catch (NoSuchFileException missing) {
      return null;
    }
  }

  boolean isSameAs(ContainerLogFile other) {
    return inode == other.inode;
  }

  /** Ignores everything that is appended to the file from now on. */
  void limitToCurrentSize() throws IOException {
    limit = channel.size();
  }

  /** Seeks to the start of the last {@code lines} lines, and returns how many the file has. */
  long seekToLast(long lines) throws IOException {
    if (compressed) {
      long total = countLines();
      linesToSkip = Math.max(0, total - lines);
      return total - linesToSkip;
    }
    ByteBuffer buffer = ByteBuffer.allocate(CriLogDecoder.BUFFER_BYTES);
    long newlines = 0;
    for (long end = Math.min(limit, channel.size()); end > 0; end -= buffer.capacity()) {
      long start = Math.max(0, end - buffer.capacity());
      int length = channel.read(buffer.clear().limit((int) (end - start)), start);
      for (int i = length - 1; i >= 0; i--) {
        if (buffer.get(i) == '\n' && newlines++ == lines) {
          channel.position(start + i + 1);
          return lines;
        }
      }
    }
    return newlines;
  }

  private long countLines() throws IOException {
    long lines = 0;
    byte[] buffer = new byte[CriLogDecoder.BUFFER_BYTES];
    try (InputStream in = stream()) {
      for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
        for (int i = 0; i < length; i++) {
          lines += buffer[i] == '\n' ? 1 : 0;
        }
      }
    }
    channel.position(0);
    return lines;
  }

  /** Returns the number of lines at the start of {@link #stream} that precede the tail. */
  long linesToSkip() {
    return linesToSkip;
  }

  /** Returns the content from the current position. Closing the stream leaves this file open. */
  InputStream stream() throws IOException {
    InputStream raw =
        new FilterInputStream(
            ByteStreams.limit(Channels.newInputStream(channel), limit - channel.position())) {
          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            VirtualThreadYielder.maybeYield();
            return super.read(bytes, offset, length);
          }

          @Override
          public void close() {}
        };
    return compressed && channel.position() == 0
        ? new GZIPInputStream(raw, CriLogDecoder.BUFFER_BYTES)
        : raw;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
