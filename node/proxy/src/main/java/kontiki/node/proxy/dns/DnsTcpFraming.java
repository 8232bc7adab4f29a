package kontiki.node.proxy.dns;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/** Reads and writes length-prefixed DNS messages over TCP (RFC 1035, 4.2.2). */
final class DnsTcpFraming {

  static final int MAX_MESSAGE_BYTES = 0xffff;

  private DnsTcpFraming() {}

  /** Reads the next message. Throws an {@link IOException} at the end of the stream. */
  static byte[] read(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] message = new byte[in.readUnsignedShort()];
    in.readFully(message);
    return message;
  }

  /** Sends the length and the message in a single write, which some clients require. */
  static void write(Socket socket, byte[] message) throws IOException {
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(Short.BYTES + message.length)
                .putShort((short) message.length)
                .put(message)
                .array());
  }
}
