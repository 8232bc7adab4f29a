package kontiki.node.setup.host.images;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import kontiki.base.text.Units;
import kontiki.node.setup.host.system.ProgressBar;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * Random access to the files in an uncompressed tar archive (ustar, pax or GNU). Only the headers
 * are kept in memory, and nothing is extracted.
 */
final class TarFile {
  static final int BLOCK = TarConstants.DEFAULT_RCDSIZE;
  static final int BUFFER_BYTES = 1 << 18;

  private static final int MAX_ENTRIES = 50_000;
  private static final int MAX_NAME_LENGTH = 1024;
  private static final int MAX_HEADER_BYTES = 1 << 17;
  private static final int MAX_LINKS = 8;

  /** The location of a file's content in the archive. */
  record Entry(long offset, long size) {}

  private final FileChannel channel;
  private final Map<String, Entry> files = new HashMap<>();
  private final Map<String, String> links = new HashMap<>();

  /** Reads the headers. The caller closes the channel. */
  TarFile(FileChannel channel) throws IOException {
    this.channel = channel;
    if (channel.size() < BLOCK) {
      throw notTar();
    }
    long position = 0;
    for (int count = 0; !isEndMarker(position); count++) {
      if (count > MAX_ENTRIES) {
        throw new IOException("it has more than " + MAX_ENTRIES + " files, so it is not an image");
      }
      position = add(position);
    }
  }

  private boolean isEndMarker(long position) throws IOException {
    return Arrays.equals(read(new Entry(position, BLOCK), BLOCK), new byte[BLOCK]);
  }

  /**
   * Records the entry at a position, and returns the position of the next one. Each entry gets its
   * own bounded stream, because Commons Compress accepts extended headers of any size and number,
   * and a single stream would read the content of all files.
   */
  private long add(long position) throws IOException {
    InputStream rest = Channels.newInputStream(channel.position(position));
    var in =
        new TarArchiveInputStream(
            BoundedInputStream.builder().setInputStream(rest).setMaxCount(MAX_HEADER_BYTES).get(),
            BLOCK,
            BLOCK,
            "UTF-8",
            /* lenient= */ true);
    TarArchiveEntry header;
    try {
      header = in.getNextEntry();
    } catch (IOException | IllegalArgumentException malformed) {
      IOException explained = unreadable(position);
      explained.addSuppressed(malformed);
      throw explained;
    }
    if (header == null || !header.isCheckSumOK()) {
      throw unreadable(position);
    }
    Entry entry = new Entry(position + in.getBytesRead(), header.getSize());
    if (entry.size() > channel.size() - entry.offset()) {
      throw truncated();
    }
    String name = normalize(header.getName());
    String target = header.getLinkName();
    if (name.length() + target.length() > MAX_NAME_LENGTH) {
      throw damaged(position);
    }
    switch (header.getLinkFlag()) {
      case TarConstants.LF_NORMAL, TarConstants.LF_OLDNORM -> files.put(name, entry);
      case TarConstants.LF_LINK -> links.put(name, normalize(target));
      case TarConstants.LF_SYMLINK -> links.put(name, normalize(name + "/../" + target));
      default -> {}
    }
    return entry.offset() + Math.ceilDiv(entry.size(), BLOCK) * BLOCK;
  }

  private IOException unreadable(long position) throws IOException {
    if (channel.position() == channel.size()) {
      return truncated();
    }
    return position == 0 ? notTar() : damaged(position);
  }

  /** Finds a file by name, following links, which {@code docker save} uses for repeated layers. */
  Optional<Entry> find(String name) {
    String current = normalize(name);
    for (int i = 0; i < MAX_LINKS; i++) {
      current = links.getOrDefault(current, current);
    }
    return Optional.ofNullable(files.get(current));
  }

  /** Reads the content of a small file. */
  byte[] read(Entry entry, int maxBytes) throws IOException {
    if (entry.size() > maxBytes) {
      throw new IOException("it has metadata larger than " + Units.formatSize(maxBytes));
    }
    ByteBuffer buffer = ByteBuffer.allocate((int) entry.size());
    while (buffer.hasRemaining()) {
      if (channel.read(buffer, entry.offset() + buffer.position()) < 0) {
        throw truncated();
      }
    }
    return buffer.array();
  }

  void copy(Entry entry, OutputStream out, ProgressBar progress) throws IOException {
    for (long done = 0; done < entry.size(); done += BUFFER_BYTES) {
      long size = Math.min(BUFFER_BYTES, entry.size() - done);
      out.write(read(new Entry(entry.offset() + done, size), BUFFER_BYTES));
      progress.advance(size);
    }
  }

  private static String normalize(String path) {
    Deque<String> parts = new ArrayDeque<>();
    for (String part : path.split("/", -1)) {
      if (part.equals("..")) {
        parts.pollLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.add(part);
      }
    }
    return String.join("/", parts);
  }

  static IOException truncated() {
    return new IOException("the archive is truncated: save or download it again");
  }

  private static IOException damaged(long position) {
    return new IOException("the archive is damaged at byte " + position + ": save it again");
  }

  private static IOException notTar() {
    return new IOException(
        "it is not a tar archive: use the output of 'docker save' or 'podman save', plain or"
            + " compressed with gzip. For other formats, decompress it into 'image load -'");
  }
}
