package kontiki.orchestrator.client.internal.json;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * Splits a streaming list response into its items, so that only one item's JSON is in memory at a
 * time. It tracks only brackets and strings; the parser validates the rest.
 */
public final class ListItemSplitter {
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int MAX_ITEM_BYTES = 64 << 20;

  /** The nesting depth of an item: inside the list object and its only array. */
  private static final int ITEM_DEPTH = 3;

  private ListItemSplitter() {}

  /** Passes each item to the consumer, and returns the list object without its items. */
  public static byte[] split(InputStream body, Consumer<byte[]> items) throws IOException {
    ByteArrayOutputStream list = new ByteArrayOutputStream();
    ByteArrayOutputStream item = new ByteArrayOutputStream();
    byte[] buffer = new byte[BUFFER_BYTES];
    int depth = 0;
    boolean inArray = false;
    boolean inString = false;
    boolean escaped = false;
    for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
      int itemStart = 0;
      for (int i = 0; i < length; i++) {
        byte b = buffer[i];
        boolean wasInArray = inArray;
        if (inString) {
          inString = escaped || b != '"';
          escaped = !escaped && b == '\\';
        } else if (b == '"') {
          inString = true;
        } else if (b == '{' || b == '[') {
          inArray |= ++depth == ITEM_DEPTH - 1 && b == '[';
          itemStart = depth == ITEM_DEPTH ? i : itemStart;
        } else if (b == '}' || b == ']') {
          if (depth-- == ITEM_DEPTH && inArray) {
            item.write(buffer, itemStart, i + 1 - itemStart);
            items.accept(item.toByteArray());
            item.reset();
          }
          inArray &= depth >= ITEM_DEPTH - 1;
        }
        if (!inArray || !wasInArray) {
          list.write(b);
        }
      }
      if (inArray && depth >= ITEM_DEPTH) {
        item.write(buffer, itemStart, length - itemStart);
      }
      if (item.size() + list.size() > MAX_ITEM_BYTES) {
        throw new IOException("a list item is larger than " + MAX_ITEM_BYTES + " bytes");
      }
    }
    if (depth != 0) {
      throw new EOFException("the list response is truncated");
    }
    return list.toByteArray();
  }
}
