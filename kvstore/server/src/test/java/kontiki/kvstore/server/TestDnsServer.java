package kontiki.kvstore.server;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A DNS server on loopback that has only SRV records. */
final class TestDnsServer implements AutoCloseable {
  private static final int HEADER_BYTES = 12;
  private static final int SERVER_FAILURE = 2;
  private static final int NO_SUCH_NAME = 3;
  private static final short SRV = 33;

  private static final int MAX_UDP_BYTES = 512;

  private final DatagramSocket socket;
  private final ServerSocket listener;
  private final Map<String, List<Integer>> ports = new ConcurrentHashMap<>();

  TestDnsServer(int port) throws IOException {
    socket = new DatagramSocket(port, InetAddress.getLoopbackAddress());
    listener = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::serve);
  }

  /** Sets the records of a name to these ports of 127.0.0.1. Without ports, queries for it fail. */
  void set(String name, Integer... targets) {
    ports.put(name, List.of(targets));
  }

  private void serve() {
    try {
      while (true) {
        DatagramPacket query = new DatagramPacket(new byte[512], 512);
        socket.receive(query);
        ByteBuffer response = respond(query.getData());
        if (response.position() <= MAX_UDP_BYTES) {
          socket.send(
              new DatagramPacket(response.array(), response.position(), query.getSocketAddress()));
          continue;
        }
        byte[] truncated = Arrays.copyOf(response.array(), MAX_UDP_BYTES);
        truncated[2] |= 2;
        socket.send(new DatagramPacket(truncated, truncated.length, query.getSocketAddress()));
        try (Socket connection = listener.accept()) {
          DataInputStream in = new DataInputStream(connection.getInputStream());
          response = respond(in.readNBytes(in.readUnsignedShort()));
          DataOutputStream out = new DataOutputStream(connection.getOutputStream());
          out.writeShort(response.position());
          out.write(response.array(), 0, response.position());
        }
      }
    } catch (IOException e) {
      if (!socket.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private ByteBuffer respond(byte[] query) {
    List<String> labels = new ArrayList<>();
    int at = HEADER_BYTES;
    for (; query[at] != 0; at += query[at] + 1) {
      labels.add(new String(query, at + 1, query[at], StandardCharsets.US_ASCII));
    }
    List<Integer> found = ports.get(String.join(".", labels));
    List<Integer> targets = found == null ? List.of() : found;
    int code = found == null ? NO_SUCH_NAME : found.isEmpty() ? SERVER_FAILURE : 0;
    // The ID and the question, with its type and class, are copied from the query.
    ByteBuffer out = ByteBuffer.allocate(4096).put(query, 0, at + 5);
    out.putShort(2, (short) (0x8580 | code)).putShort(6, (short) targets.size()).putInt(8, 0);
    byte[] host = {3, '1', '2', '7', 1, '0', 1, '0', 1, '1', 0};
    for (int port : targets) {
      // A pointer to the question's name, the type, the class and the TTL.
      out.putShort((short) (0xC000 | HEADER_BYTES)).putShort(SRV).putShort((short) 1).putInt(0);
      // The length, the priority and weight, the port and the target.
      out.putShort((short) (6 + host.length)).putInt(0).putShort((short) port).put(host);
    }
    return out;
  }

  @Override
  public void close() throws IOException {
    socket.close();
    listener.close();
  }
}
