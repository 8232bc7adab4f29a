package kontiki.pki.transport.internal.http;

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
public final class SpdyPingResponder {
  private static final int HEADER_BYTES = 8;

  /** The size of a ping's payload. */
  private static final int PING_ID_BYTES = 4;

  /** The start of a control frame with version 3 and type 6. */
  private static final byte[] PING = {(byte) 0x80, 3, 0, 6};

  private final ReentrantLock writeLock = new ReentrantLock();
  private final Queue<byte[]> pendingReplies = new ArrayDeque<>();
  private final FromClient in;
  private final ToClient out;

  public SpdyPingResponder(InputStream fromClient, OutputStream toClient) {
    this.in = new FromClient(fromClient);
    this.out = new ToClient(toClient);
  }

  /** Returns the client's input without its pings. */
  public InputStream in() {
    return in;
  }

  /** Returns the stream to the client, which inserts ping replies between the server's frames. */
  public OutputStream out() {
    return out;
  }

  /** Returns the payload length from a frame header. */
  private static int payloadLength(byte[] header) {
    return (header[5] & 0xff) << 16 | (header[6] & 0xff) << 8 | header[7] & 0xff;
  }

  private final class FromClient extends FilterInputStream {
    private ByteBuffer header = ByteBuffer.allocate(0);
    private int payloadRemaining;

    FromClient(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /** Returns a frame's header with its payload, so that they are forwarded in one write. */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (!header.hasRemaining() && payloadRemaining == 0 && !readNextHeader()) {
        return -1;
      }
      int copied = Math.min(length, header.remaining());
      header.get(target, offset, copied);
      if (copied < length && payloadRemaining > 0) {
        int more = in.read(target, offset + copied, Math.min(payloadRemaining, length - copied));
        if (more < 0) {
          throw new EOFException("the client closed the connection in the middle of a frame");
        }
        payloadRemaining -= more;
        copied += more;
      }
      return copied;
    }

    /** Reads the header of the next frame to forward; returns false at the end of the stream. */
    private boolean readNextHeader() throws IOException {
      while (true) {
        byte[] bytes = in.readNBytes(HEADER_BYTES);
        if (bytes.length < HEADER_BYTES) {
          return false;
        }
        int payloadBytes = payloadLength(bytes);
        if (!Arrays.equals(bytes, 0, PING.length, PING, 0, PING.length)
            || payloadBytes != PING_ID_BYTES) {
          header = ByteBuffer.wrap(bytes);
          payloadRemaining = payloadBytes;
          return true;
        }
        byte[] pingId = in.readNBytes(PING_ID_BYTES);
        if (pingId.length < PING_ID_BYTES) {
          return false;
        }
        byte[] ping =
            ByteBuffer.allocate(HEADER_BYTES + PING_ID_BYTES).put(bytes).put(pingId).array();
        // Client pings have odd IDs; even IDs are replies to the server's pings.
        if ((pingId[PING_ID_BYTES - 1] & 1) == 0) {
          header = ByteBuffer.wrap(ping);
          return true;
        }
        out.reply(ping);
      }
    }
  }

  private final class ToClient extends OutputStream {
    private final OutputStream out;
    private final byte[] header = new byte[HEADER_BYTES];
    private int headerBytesSeen;
    private int payloadRemaining;

    ToClient(OutputStream out) {
      this.out = out;
    }

    /** Blocks while a write of server data to the client is blocked. */
    void reply(byte[] ping) throws IOException {
      writeLock.lock();
      try {
        pendingReplies.add(ping);
        writeRepliesBetweenFrames();
        out.flush();
      } finally {
        writeLock.unlock();
      }
    }

    private void writeRepliesBetweenFrames() throws IOException {
      if (headerBytesSeen == 0 && payloadRemaining == 0) {
        for (byte[] reply = pendingReplies.poll(); reply != null; reply = pendingReplies.poll()) {
          out.write(reply);
        }
      }
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      writeLock.lock();
      try {
        int at = offset;
        int end = offset + length;
        while (at < end) {
          int count;
          if (payloadRemaining == 0) {
            count = Math.min(end - at, HEADER_BYTES - headerBytesSeen);
            System.arraycopy(source, at, header, headerBytesSeen, count);
            headerBytesSeen += count;
            if (headerBytesSeen == HEADER_BYTES) {
              headerBytesSeen = 0;
              payloadRemaining = payloadLength(header);
            }
          } else {
            count = Math.min(end - at, payloadRemaining);
            payloadRemaining -= count;
          }
          out.write(source, at, count);
          at += count;
          writeRepliesBetweenFrames();
        }
      } finally {
        writeLock.unlock();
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
