package kontiki.base.net;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Reads the start line and the headers of an HTTP/1.1 message, and no byte after them. */
public final class HttpHead {
  private static final int MAX_BYTES = 64 * 1024;

  private HttpHead() {}

  /** Returns the text up to and including the empty line. */
  public static String read(InputStream in) throws IOException {
    StringBuilder read = new StringBuilder();
    while (read.length() < 4 || read.indexOf("\r\n\r\n", read.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("the server has closed the connection");
      }
      if (read.length() == MAX_BYTES) {
        throw new IOException("the size of the response headers exceeds " + MAX_BYTES);
      }
      read.append((char) next);
    }
    return read.toString();
  }
}
