package kontiki.pki.transport;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Replies to the SPDY/3.1 pings of a relayed client, so that the backend never sees them. A
 * container runtime closes its socket as soon as a command has exited and its output is written;
 * any data that arrives later makes the kernel discard the unread output. Kubernetes clients ping
 * every 5 s, so a slow client would lose the end of a long output.
 *
 * <p>Each direction has its own thread.
 */
final class SpdyPings {
  private static final int HEAD_BYTES = 8;

  /** The size of a ping's payload. */
  private static final int NUMBER_BYTES = 4;

  /** The start of a control frame with version 3 and type 6. */
  private static final byte[] PING = {(byte) 0x80, 3, 0, 6};

  private final ReentrantLock writing = new ReentrantLock();
  private final Queue<byte[]> answers = new ArrayDeque<>();
  private final FromClient in;
  private final ToClient out;

  SpdyPings(InputStream fromClient, OutputStream toClient) {
    this.in = new FromClient(fromClient);
    this.out = new ToClient(toClient);
  }

  /** Returns the client's input without its pings. */
  InputStream in() {
    return in;
  }

  /** Returns the stream to the client, which inserts ping replies between the server's frames. */
  OutputStream out() {
    return out;
  }

  /** Returns the payload length from a frame header. */
  private static int following(byte[] head) {
    return (head[5] & 0xff) << 16 | (head[6] & 0xff) << 8 | head[7] & 0xff;
  }

  private final class FromClient extends FilterInputStream {
    private ByteBuffer head = ByteBuffer.allocate(0);
    private int left;

    FromClient(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /**
     * Returns a frame's header together with its payload, so that they are forwarded in one write.
     */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (!head.hasRemaining() && left == 0 && !next()) {
        return -1;
      }
      int given = Math.min(length, head.remaining());
      head.get(target, offset, given);
      if (given < length && left > 0) {
        int more = in.read(target, offset + given, Math.min(left, length - given));
        if (more < 0) {
          throw new EOFException("the client closed the connection in the middle of a frame");
        }
        left -= more;
        given += more;
      }
      return given;
    }

    /** Reads the header of the next frame to forward; returns false at the end of the stream. */
    private boolean next() throws IOException {
      while (true) {
        byte[] bytes = in.readNBytes(HEAD_BYTES);
        if (bytes.length < HEAD_BYTES) {
          return false;
        }
        int following = following(bytes);
        if (!Arrays.equals(bytes, 0, PING.length, PING, 0, PING.length)
            || following != NUMBER_BYTES) {
          head = ByteBuffer.wrap(bytes);
          left = following;
          return true;
        }
        byte[] number = in.readNBytes(NUMBER_BYTES);
        if (number.length < NUMBER_BYTES) {
          return false;
        }
        byte[] ping = ByteBuffer.allocate(HEAD_BYTES + NUMBER_BYTES).put(bytes).put(number).array();
        // Client pings have odd IDs; even IDs are replies to the server's pings.
        if ((number[NUMBER_BYTES - 1] & 1) == 0) {
          head = ByteBuffer.wrap(ping);
          return true;
        }
        out.answer(ping);
      }
    }
  }

  private final class ToClient extends OutputStream {
    private final OutputStream out;
    private final byte[] head = new byte[HEAD_BYTES];
    private int inHead;
    private int left;

    ToClient(OutputStream out) {
      this.out = out;
    }

    /** Blocks while a write of server data to the client is blocked. */
    void answer(byte[] ping) throws IOException {
      writing.lock();
      try {
        answers.add(ping);
        answerBetweenFrames();
        out.flush();
      } finally {
        writing.unlock();
      }
    }

    private void answerBetweenFrames() throws IOException {
      if (inHead == 0 && left == 0) {
        for (byte[] answer = answers.poll(); answer != null; answer = answers.poll()) {
          out.write(answer);
        }
      }
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      writing.lock();
      try {
        int at = offset;
        int end = offset + length;
        while (at < end) {
          int count;
          if (left == 0) {
            count = Math.min(end - at, HEAD_BYTES - inHead);
            System.arraycopy(source, at, head, inHead, count);
            inHead += count;
            if (inHead == HEAD_BYTES) {
              inHead = 0;
              left = following(head);
            }
          } else {
            count = Math.min(end - at, left);
            left -= count;
          }
          out.write(source, at, count);
          at += count;
          answerBetweenFrames();
        }
      } finally {
        writing.unlock();
      }
    }

    @Override
    public void flush() throws IOException {
      out.flush();
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }
}
