package kontiki.node.proxy.packets;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Sends one IPv6 router advertisement (RFC 4861) from a pod of the test network. */
final class RouterAdvertisement {
  private static final int AF_INET6 = 10;
  private static final int SOCK_RAW = 3;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPPROTO_ICMPV6 = 58;
  private static final int IPV6_MULTICAST_HOPS = 18;
  private static final int SOCKADDR_BYTES = 28;

  /** Type 134, and a router lifetime of 60 seconds. The kernel fills in the checksum. */
  private static final byte[] MESSAGE = {(byte) 134, 0, 0, 0, 0, 0, 0, 60, 0, 0, 0, 0, 0, 0, 0, 0};

  private RouterAdvertisement() {}

  static void send(String namespace) throws Exception {
    long sent = NetnsExecutor.in(namespace, RouterAdvertisement::sendHere);
    assertThat(sent).isEqualTo(MESSAGE.length);
  }

  private static long sendHere() throws IOException {
    ByteBuffer allNodes =
        ByteBuffer.allocate(SOCKADDR_BYTES)
            .order(ByteOrder.nativeOrder())
            .putShort(0, (short) AF_INET6)
            .put(8, InetAddress.ofLiteral("ff02::1").getAddress())
            .putInt(24, NetworkInterface.getByName("eth0").getIndex());
    int socket =
        (int)
            call(
                "socket",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                AF_INET6,
                SOCK_RAW,
                IPPROTO_ICMPV6);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment hops = arena.allocateFrom(JAVA_INT, 255);
      call(
          "setsockopt",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT),
          socket,
          IPPROTO_IPV6,
          IPV6_MULTICAST_HOPS,
          hops,
          Integer.BYTES);
      return call(
          "sendto",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT),
          socket,
          arena.allocateFrom(JAVA_BYTE, MESSAGE),
          (long) MESSAGE.length,
          0,
          arena.allocateFrom(JAVA_BYTE, allNodes.array()),
          SOCKADDR_BYTES);
    } finally {
      call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), socket);
    }
  }

  private static long call(String name, FunctionDescriptor shape, Object... arguments)
      throws IOException {
    try {
      return ((Number) NetnsExecutor.function(name, shape).invokeWithArguments(arguments))
          .longValue();
    } catch (Throwable failed) {
      throw new IOException(name + " failed", failed);
    }
  }
}
