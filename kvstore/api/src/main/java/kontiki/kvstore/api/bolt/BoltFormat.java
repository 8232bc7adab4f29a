package kontiki.kvstore.api.bolt;

import java.nio.ByteBuffer;

/**
 * Constants of the bbolt file format, version 2. A file consists of pages of {@link #PAGE} bytes,
 * numbered from 0; a page may overflow into the following pages. All integers are little endian. A
 * page header holds the page number (8 bytes), the page type (2), the element count (2) and the
 * overflow page count (4). Source: the structs in go.etcd.io/bbolt.
 */
final class BoltFormat {
  static final int PAGE = 4096;
  static final int HEADER = 16;
  static final int ELEMENT = 16;

  static final int BRANCH = 0x01;
  static final int LEAF = 0x02;
  static final int META = 0x04;
  static final int FREE_LIST = 0x10;

  /** Marks a leaf element whose value is a bucket header: its root page number and sequence. */
  static final int BUCKET = 0x01;

  static final int BUCKET_BYTES = 16;

  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;

  /** The number of bytes of a meta page that its checksum covers. */
  static final int META_BYTES = 56;

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private BoltFormat() {}

  /** Returns the 64-bit FNV-1a hash of {@code length} bytes starting at {@code from}. */
  static long checksum(ByteBuffer buffer, int from, int length) {
    long hash = FNV_OFFSET;
    for (int i = from; i < from + length; i++) {
      hash = (hash ^ (buffer.get(i) & 0xff)) * FNV_PRIME;
    }
    return hash;
  }
}
