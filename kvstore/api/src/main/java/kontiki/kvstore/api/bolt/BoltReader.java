package kontiki.kvstore.api.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads a bbolt file that is not being modified. An invalid or corrupt file causes an {@link
 * IOException} that names the page. Only the pages on the path from the root to one leaf are held
 * in memory. Not thread-safe.
 */
public final class BoltReader {
  private static final int PAGE_SIZE_AT = BoltFormat.HEADER + 8;
  private static final int ROOT_AT = BoltFormat.HEADER + 16;
  private static final int PAGES_AT = BoltFormat.HEADER + 40;
  private static final int TRANSACTION_AT = BoltFormat.HEADER + 48;
  private static final int SMALLEST_PAGE = 512;

  /** No platform that etcd runs on has larger pages. */
  private static final int LARGEST_PAGE = 1 << 16;

  /** Requests are far smaller, so a page with more overflow than this is corrupt. */
  private static final long MAX_PAGE_BYTES = 1L << 30;

  private static final int MAX_DEPTH = 32;

  private final FileChannel file;
  private final int pageSize;
  private final long pages;
  private final TreeMap<String, ByteBuffer> buckets = new TreeMap<>();
  private long visited;

  /** Receives each key and value, in key order. */
  @FunctionalInterface
  public interface Visitor {
    void visit(byte[] key, byte[] value) throws IOException;
  }

  @FunctionalInterface
  private interface ElementVisitor {
    void element(int flags, byte[] key, byte[] value) throws IOException;
  }

  public BoltReader(FileChannel file) throws IOException {
    this.file = file;
    ByteBuffer meta = newestMeta();
    this.pageSize = meta.getInt(PAGE_SIZE_AT);
    this.pages = meta.getLong(PAGES_AT);
    if (pages < 0 || pages > file.size() / pageSize) {
      throw new IOException(
          "the file is truncated: it has " + file.size() / pageSize + " of " + pages + " pages");
    }
    walk(
        page(meta.getLong(ROOT_AT)),
        0,
        (flags, name, value) -> {
          if ((flags & BoltFormat.BUCKET) != 0 && value.length >= BoltFormat.BUCKET_BYTES) {
            buckets.put(new String(name, StandardCharsets.UTF_8), littleEndian(value));
          }
        });
  }

  public Set<String> buckets() {
    return buckets.keySet();
  }

  /** Returns the size of the database's pages. The file may have trailing data beyond that. */
  public long size() {
    return pages * pageSize;
  }

  /** Visits every key in a bucket. Does nothing if the bucket does not exist. */
  public void forEach(String bucket, Visitor visitor) throws IOException {
    ByteBuffer value = buckets.get(bucket);
    if (value == null) {
      return;
    }
    visited = 0;
    long root = value.getLong(0);
    // A small bucket is stored inline: its only page is part of the value.
    ByteBuffer page =
        root == 0
            ? value
                .slice(BoltFormat.BUCKET_BYTES, value.capacity() - BoltFormat.BUCKET_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
            : page(root);
    walk(page, 0, (_, key, content) -> visitor.visit(key, content));
  }

  private ByteBuffer newestMeta() throws IOException {
    int length = BoltFormat.HEADER + BoltFormat.META_BYTES + Long.BYTES;
    ByteBuffer first = read(0, length);
    if (isValid(first)) {
      int pageBytes = first.getInt(PAGE_SIZE_AT);
      ByteBuffer second = read(pageBytes, length);
      return isValid(second)
              && Long.compareUnsigned(second.getLong(TRANSACTION_AT), first.getLong(TRANSACTION_AT))
                  > 0
          ? second
          : first;
    }
    for (int at = SMALLEST_PAGE; at <= LARGEST_PAGE && at + length <= file.size(); at *= 2) {
      ByteBuffer second = read(at, length);
      if (isValid(second) && second.getInt(PAGE_SIZE_AT) == at) {
        return second;
      }
    }
    throw new IOException("not an etcd database: neither meta page is valid");
  }

  private static boolean isValid(ByteBuffer meta) {
    return meta.getInt(BoltFormat.HEADER) == BoltFormat.MAGIC
        && meta.getInt(BoltFormat.HEADER + 4) == BoltFormat.VERSION
        && meta.getInt(PAGE_SIZE_AT) >= SMALLEST_PAGE
        && meta.getLong(BoltFormat.HEADER + BoltFormat.META_BYTES)
            == BoltFormat.checksum(meta, BoltFormat.HEADER, BoltFormat.META_BYTES);
  }

  private void walk(ByteBuffer page, int depth, ElementVisitor visitor) throws IOException {
    int kind = page.getShort(8);
    int count = page.getShort(10) & 0xffff;
    if (depth > MAX_DEPTH || (kind != BoltFormat.LEAF && kind != BoltFormat.BRANCH)) {
      throw damaged(page.getLong(0), "it is not a valid branch or leaf page");
    }
    for (int i = 0; i < count; i++) {
      int at = BoltFormat.HEADER + i * BoltFormat.ELEMENT;
      if (at + BoltFormat.ELEMENT > page.capacity()) {
        throw damaged(page.getLong(0), "its count of " + count + " elements is too large");
      }
      if (kind == BoltFormat.BRANCH) {
        walk(page(page.getLong(at + 8)), depth + 1, visitor);
      } else {
        int keyBytes = page.getInt(at + 8);
        long keyAt = at + Integer.toUnsignedLong(page.getInt(at + 4));
        byte[] key = bytes(page, keyAt, keyBytes);
        byte[] value = bytes(page, keyAt + keyBytes, page.getInt(at + 12));
        visitor.element(page.getInt(at), key, value);
      }
    }
  }

  private static byte[] bytes(ByteBuffer page, long from, int length) throws IOException {
    if (length < 0 || from < 0 || from + length > page.capacity()) {
      throw damaged(page.getLong(0), "an element extends past the end of the page");
    }
    byte[] bytes = new byte[length];
    page.get((int) from, bytes);
    return bytes;
  }

  /** Reads a page together with its overflow pages. */
  private ByteBuffer page(long number) throws IOException {
    if (number < 2 || number >= pages) {
      throw damaged(number, "the page number is out of range");
    }
    if (++visited > pages) {
      throw damaged(number, "the pages form a cycle");
    }
    ByteBuffer first = read(number * pageSize, pageSize);
    long bytes = (1 + Integer.toUnsignedLong(first.getInt(12))) * pageSize;
    if (first.getLong(0) != number || bytes > MAX_PAGE_BYTES) {
      throw damaged(number, "its header is invalid and has page number " + first.getLong(0));
    }
    return bytes == pageSize ? first : read(number * pageSize, (int) bytes);
  }

  private ByteBuffer read(long position, int length) throws IOException {
    ByteBuffer buffer = littleEndian(new byte[length]);
    while (buffer.hasRemaining()) {
      if (file.read(buffer, position + buffer.position()) < 0) {
        throw new IOException(
            "not an etcd database, or truncated: the file ends before byte " + (position + length));
      }
    }
    return buffer;
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static IOException damaged(long page, String reason) {
    return new IOException("the database is damaged at page " + page + ": " + reason);
  }
}
