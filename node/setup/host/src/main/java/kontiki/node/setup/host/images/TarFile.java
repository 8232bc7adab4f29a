package kontiki.node.setup.host.images;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.text.Units;
import kontiki.node.setup.host.system.ProgressBar;

/**
 * Random access to the files in an uncompressed tar archive (ustar, pax or GNU). Only the headers
 * are kept in memory, and nothing is extracted.
 */
final class TarFile {
  static final int BLOCK = 512;

  private static final int MAX_ENTRIES = 50_000;
  private static final int MAX_NAME_LENGTH = 1024;
  private static final int MAX_PAX_BYTES = 1 << 16;
  private static final int MAX_LINKS = 8;
  private static final int BUFFER_BYTES = 1 << 18;
  private static final Pattern PAX = Pattern.compile("(?md)^[0-9]+ (path|linkpath|size)=(.*)$");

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
    Map<String, String> extended = new HashMap<>();
    long position = 0;
    for (int count = 0; position < channel.size(); count++) {
      byte[] header = read(new Entry(position, BLOCK), BLOCK);
      if (Arrays.equals(header, new byte[BLOCK])) {
        return;
      }
      if (checksum(header) != number(header, 148, 8)) {
        throw position == 0 ? notTar() : damaged(position);
      }
      if (count > MAX_ENTRIES) {
        throw new IOException("it has more than " + MAX_ENTRIES + " files, so it is not an image");
      }
      position = add(header, position + BLOCK, extended);
    }
    throw truncated();
  }

  /** Returns the position of the next header. */
  private long add(byte[] header, long offset, Map<String, String> extended) throws IOException {
    String paxSize = extended.getOrDefault("size", "");
    long size = paxSize.matches("[0-9]{1,18}") ? Long.parseLong(paxSize) : number(header, 124, 12);
    if (size < 0) {
      throw damaged(offset - BLOCK);
    }
    if (size > channel.size() - offset) {
      throw truncated();
    }
    Entry entry = new Entry(offset, size);
    char type = (char) header[156];
    if (type == 'x') {
      Matcher records = PAX.matcher(new String(read(entry, MAX_PAX_BYTES), StandardCharsets.UTF_8));
      records.results().forEach(record -> extended.put(record.group(1), record.group(2)));
    } else if (type == 'L' || type == 'K') {
      byte[] name = read(entry, MAX_PAX_BYTES);
      extended.put(type == 'L' ? "path" : "linkpath", text(name, 0, name.length));
    } else {
      String prefix = text(header, 257, 6).equals("ustar") ? text(header, 345, 155) : "";
      String name = normalize(extended.getOrDefault("path", prefix + "/" + text(header, 0, 100)));
      String target = extended.getOrDefault("linkpath", text(header, 157, 100));
      extended.clear();
      if (name.length() + target.length() > MAX_NAME_LENGTH) {
        throw damaged(offset - BLOCK);
      } else if (type == '0' || type == 0) {
        files.put(name, entry);
      } else if (type == '1' || type == '2') {
        links.put(name, normalize(type == '1' ? target : name + "/../" + target));
      }
    }
    return offset + size + padding(size);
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

  /** Builds the header of a regular file with a short name, for writing an archive. */
  static byte[] header(String name, long size) {
    ByteBuffer header = ByteBuffer.allocate(BLOCK);
    header.put(0, name.getBytes(StandardCharsets.US_ASCII));
    header.put(100, "0000644".getBytes(StandardCharsets.US_ASCII));
    // Use the binary size format, because the octal format is limited to 8 GiB.
    header.put(124, (byte) 0x80).putLong(128, size).put(156, (byte) '0');
    header.put(257, "ustar  ".getBytes(StandardCharsets.US_ASCII));
    String sum = "%06o".formatted(checksum(header.array()));
    return header.put(148, sum.getBytes(StandardCharsets.US_ASCII)).array();
  }

  static int padding(long size) {
    return (int) (-size & (BLOCK - 1));
  }

  private static long checksum(byte[] header) {
    long sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += i >= 148 && i < 156 ? ' ' : Byte.toUnsignedInt(header[i]);
    }
    return sum;
  }

  /** Parses a numeric header field. Returns a negative value if the field is not a number. */
  private static long number(byte[] header, int at, int length) {
    if (header[at] == (byte) 0x80) {
      return ByteBuffer.wrap(header).getLong(at + length - Long.BYTES);
    }
    String octal = text(header, at, length).strip();
    return octal.matches("[0-7]*") ? Long.parseLong("0" + octal, 8) : -1;
  }

  private static String text(byte[] bytes, int at, int maxLength) {
    int length = 0;
    while (length < maxLength && bytes[at + length] != 0) {
      length++;
    }
    return new String(bytes, at, length, StandardCharsets.UTF_8);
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
