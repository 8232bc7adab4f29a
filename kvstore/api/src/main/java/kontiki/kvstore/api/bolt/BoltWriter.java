package kontiki.kvstore.api.bolt;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes a bbolt file in a single pass. Buckets must be added in name order and their keys in key
 * order, without duplicates. Holds one page per tree level in memory. The file is complete when
 * {@link #finish} returns. Not thread-safe.
 */
public final class BoltWriter {
  private static final int FREE_LIST_PAGE = 2;
  private static final int FIRST_PAGE = 3;
  private static final int META_PAGES = 2;
  private static final int BUFFER_BYTES = 256 << 10;

  private final FileChannel file;
  private final OutputStream treePages;
  private final TreeBuilder buckets = new TreeBuilder();
  private @Nullable TreeBuilder keys;
  private byte[] bucket = new byte[0];
  private byte @Nullable [] lastKey;
  private long nextPage = FIRST_PAGE;

  /**
   * Creates a writer.
   *
   * @param file an empty file
   */
  public BoltWriter(FileChannel file) throws IOException {
    this.file = file;
    file.position((long) FIRST_PAGE * BoltFormat.PAGE);
    treePages = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
  }

  /** Starts a bucket and finishes the previous one. */
  public void bucket(String name) throws IOException {
    endBucket();
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    requireOrder(bucket, bytes);
    bucket = bytes;
    lastKey = null;
    keys = new TreeBuilder();
  }

  public void add(byte[] key, byte[] value) throws IOException {
    TreeBuilder tree = keys;
    if (tree == null) {
      throw new IllegalStateException("a bucket must be started before keys are added");
    }
    if (lastKey != null) {
      requireOrder(lastKey, key);
    }
    lastKey = key;
    tree.add(0, new Element(key, value, 0, 0));
  }

  /** Writes the remaining pages and the two meta pages. Does not sync the file. */
  public void finish() throws IOException {
    endBucket();
    long root = buckets.finish();
    treePages.flush();
    ByteBuffer free = page(BoltFormat.PAGE, FREE_LIST_PAGE, BoltFormat.FREE_LIST, 0);
    write(free.clear(), (long) FREE_LIST_PAGE * BoltFormat.PAGE);
    for (int i = 0; i < META_PAGES; i++) {
      ByteBuffer meta = page(BoltFormat.PAGE, i, BoltFormat.META, 0);
      meta.putInt(BoltFormat.MAGIC).putInt(BoltFormat.VERSION).putInt(BoltFormat.PAGE).putInt(0);
      meta.putLong(root).putLong(0).putLong(FREE_LIST_PAGE).putLong(nextPage).putLong(i);
      meta.putLong(BoltFormat.checksum(meta, BoltFormat.HEADER, BoltFormat.META_BYTES));
      write(meta.clear(), (long) i * BoltFormat.PAGE);
    }
  }

  private void endBucket() throws IOException {
    TreeBuilder tree = keys;
    if (tree != null) {
      ByteBuffer value = littleEndian(BoltFormat.BUCKET_BYTES).putLong(tree.finish()).putLong(0);
      buckets.add(0, new Element(bucket, value.array(), BoltFormat.BUCKET, 0));
      keys = null;
    }
  }

  private static void requireOrder(byte[] before, byte[] after) {
    if (Arrays.compareUnsigned(before, after) >= 0) {
      throw new IllegalArgumentException(
          "buckets and keys must be added in order, without duplicates");
    }
  }

  /**
   * An element of a leaf or branch page.
   *
   * @param value empty in a branch page
   * @param child in a branch page, the number of the child page that starts with this key
   */
  private record Element(byte[] key, byte[] value, int flags, long child) {
    int bytes() {
      return BoltFormat.ELEMENT + key.length + value.length;
    }
  }

  /** Builds a B+tree from left to right, with one open page per level. Level 0 holds the leaves. */
  private final class TreeBuilder {
    private final ArrayList<PageBuilder> levels = new ArrayList<>();

    void add(int level, Element element) throws IOException {
      if (level == levels.size()) {
        levels.add(new PageBuilder(level == 0));
      }
      PageBuilder page = levels.get(level);
      if (!page.fits(element)) {
        Element written = page.write();
        page.add(element);
        add(level + 1, written);
      } else {
        page.add(element);
      }
    }

    /** Writes the open pages and returns the root page number. */
    long finish() throws IOException {
      if (levels.isEmpty()) {
        levels.add(new PageBuilder(true));
      }
      int level = 0;
      Element root = levels.get(level).write();
      while (++level < levels.size()) {
        add(level, root);
        root = levels.get(level).write();
      }
      return root.child();
    }
  }

  private final class PageBuilder {
    private final boolean leaf;
    private final ArrayList<Element> elements = new ArrayList<>();
    private int bytes = BoltFormat.HEADER;

    PageBuilder(boolean leaf) {
      this.leaf = leaf;
    }

    boolean fits(Element element) {
      return elements.isEmpty() || bytes + element.bytes() <= BoltFormat.PAGE;
    }

    void add(Element element) {
      elements.add(element);
      bytes += element.bytes();
    }

    /** Writes and resets this page, and returns the element that points to it from its parent. */
    Element write() throws IOException {
      int pages = (bytes + BoltFormat.PAGE - 1) / BoltFormat.PAGE;
      long number = nextPage;
      nextPage += pages;
      ByteBuffer out =
          page(
              pages * BoltFormat.PAGE,
              number,
              leaf ? BoltFormat.LEAF : BoltFormat.BRANCH,
              elements.size());
      int content = BoltFormat.HEADER + elements.size() * BoltFormat.ELEMENT;
      for (Element element : elements) {
        int position = content - out.position();
        if (leaf) {
          out.putInt(element.flags()).putInt(position);
          out.putInt(element.key().length).putInt(element.value().length);
        } else {
          out.putInt(position).putInt(element.key().length).putLong(element.child());
        }
        out.put(content, element.key());
        out.put(content + element.key().length, element.value());
        content += element.key().length + element.value().length;
      }
      byte[] first = elements.isEmpty() ? new byte[0] : elements.getFirst().key();
      elements.clear();
      bytes = BoltFormat.HEADER;
      treePages.write(out.array());
      return new Element(first, new byte[0], 0, number);
    }
  }

  /** Returns a buffer that holds a page header and is positioned after it. */
  private static ByteBuffer page(int bytes, long number, int kind, int count) {
    return littleEndian(bytes)
        .putLong(number)
        .putShort((short) kind)
        .putShort((short) count)
        .putInt(bytes / BoltFormat.PAGE - 1);
  }

  private static ByteBuffer littleEndian(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private void write(ByteBuffer buffer, long position) throws IOException {
    long at = position;
    while (buffer.hasRemaining()) {
      at += file.write(buffer, at);
    }
  }
}
