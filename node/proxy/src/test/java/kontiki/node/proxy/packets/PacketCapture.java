package kontiki.node.proxy.packets;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Captures the packets on one interface of a namespace, until a marker packet arrives. Parses
 * tcpdump's output (libpcap format, in host byte order).
 */
final class PacketCapture implements AutoCloseable {
  private static final int IP_IN_ETHERNET = 14;
  private static final int PROTOCOL = 9;
  private static final int SOURCE = 12;
  private static final int UDP = 17;

  /** A captured IPv4 packet, starting at the IP header. */
  record Packet(byte[] bytes) {
    /** Returns the UDP destination port, or 0 for other protocols. */
    int udpPort() {
      return bytes[PROTOCOL] == UDP ? ByteBuffer.wrap(bytes).getShort(22) & 0xffff : 0;
    }

    String source() {
      return "%d.%d.%d.%d"
          .formatted(
              bytes[SOURCE] & 0xff,
              bytes[SOURCE + 1] & 0xff,
              bytes[SOURCE + 2] & 0xff,
              bytes[SOURCE + 3] & 0xff);
    }

    boolean has(String text) {
      return new String(bytes, StandardCharsets.ISO_8859_1).contains(text);
    }
  }

  private final Process process;
  private final DataInputStream in;

  /** Starts capturing. Every packet sent after this returns is seen. */
  PacketCapture(String namespace, String link) throws IOException {
    process =
        new ProcessBuilder(
                NetworkLab.command(
                    namespace, "tcpdump", "-i", link, "-U", "--immediate-mode", "-w", "-", "ip"))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    in = new DataInputStream(process.getInputStream());
    // tcpdump writes the header once it is listening.
    in.skipNBytes(24);
  }

  /** Returns all packets before the first one that contains this text. */
  List<Packet> until(String last) throws IOException {
    List<Packet> packets = new ArrayList<>();
    while (true) {
      byte[] header = in.readNBytes(16);
      int length = ByteBuffer.wrap(header).order(ByteOrder.nativeOrder()).getInt(8);
      byte[] frame = in.readNBytes(length);
      byte[] bytes = new byte[length - IP_IN_ETHERNET];
      System.arraycopy(frame, IP_IN_ETHERNET, bytes, 0, bytes.length);
      Packet packet = new Packet(bytes);
      if (packet.has(last)) {
        return packets;
      }
      packets.add(packet);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
