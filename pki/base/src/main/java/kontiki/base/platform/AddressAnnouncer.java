package kontiki.base.platform;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.process.CommandRunner;

/**
 * Notifies the neighbors that an address has moved to this host. Without that, they keep sending to
 * the previous host until their cache expires. Linux only; needs CAP_NET_RAW. Thread-safe.
 *
 * @param commandPrefix enters the network namespace of the address. An IPv6 address can be
 *     announced only in the namespace of this process.
 */
public record AddressAnnouncer(List<String> commandPrefix) {
  /**
   * For example {@code 2: eth0: <BROADCAST,UP> mtu 1500 ... link/ether 02:42:ac:11:00:02 brd ...}.
   */
  private static final Pattern ETHERNET = Pattern.compile("^(\\d+):.* link/ether (\\S+)");

  private static final int AF_INET6 = 10;
  private static final int SOCK_RAW = 3;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPPROTO_ICMPV6 = 58;
  private static final int IPV6_MULTICAST_HOPS = 18;
  private static final int IPV6_MULTICAST_LOOP = 19;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int SOCKADDR_IN6_BYTES = 28;
  private static final InetAddress ALL_NODES = InetAddress.ofLiteral("ff02::1");

  /** Neighbors discard a message with a lower hop limit, which may come from another link. */
  private static final int HOP_LIMIT = 255;

  private static final byte NEIGHBOR_ADVERTISEMENT = (byte) 136;
  private static final int OVERRIDE_FLAG = 1 << 29;
  private static final byte TARGET_LINK_LAYER_ADDRESS = 2;
  private static final int ADVERTISEMENT_BYTES = 32;

  /**
   * Sends a gratuitous ARP request or an unsolicited neighbor advertisement, unless the link has no
   * neighbor caches, as with a tunnel.
   *
   * @param address one that this host already has
   */
  public void announce(InetAddress address, String link) throws IOException {
    String details = run("ip", "-o", "link", "show", "dev", link);
    if (details.matches("(?s)[^<]*<[^>]*(NOARP|LOOPBACK).*")) {
      return;
    }
    Matcher ethernet = ETHERNET.matcher(details);
    if (address instanceof Inet4Address) {
      var _ =
          run(
              "busybox",
              "arping",
              "-U",
              "-c",
              "1",
              "-w",
              "1",
              "-I",
              link,
              address.getHostAddress());
    } else if (ethernet.find()) {
      byte[] mac = HexFormat.ofDelimiter(":").parseHex(ethernet.group(2));
      send(advertisement(address, mac), address, Integer.parseInt(ethernet.group(1)));
    }
  }

  private String run(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(commandPrefix);
    command.addAll(List.of(arguments));
    return CommandRunner.run(command.toArray(String[]::new));
  }

  /** Returns the message of RFC 4861, sections 4.4 and 7.2.6. The kernel adds the checksum. */
  private static byte[] advertisement(InetAddress target, byte[] mac) {
    return ByteBuffer.allocate(ADVERTISEMENT_BYTES)
        .put(NEIGHBOR_ADVERTISEMENT)
        .position(Integer.BYTES)
        .putInt(OVERRIDE_FLAG)
        .put(target.getAddress())
        .put(TARGET_LINK_LAYER_ADDRESS)
        .put((byte) 1) // The option's length, in units of 8 bytes.
        .put(mac)
        .array();
  }

  /** The kernel sends no advertisement for an address that skips duplicate address detection. */
  private static void send(byte[] message, InetAddress source, int linkIndex) throws IOException {
    int socket = call("socket", AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMPV6);
    try (Arena arena = Arena.ofConfined()) {
      setOption(arena, socket, IPV6_MULTICAST_HOPS, HOP_LIMIT);
      setOption(arena, socket, IPV6_MULTICAST_LOOP, 0);
      var _ = call("bind", socket, socketAddress(arena, source, linkIndex), SOCKADDR_IN6_BYTES);
      var _ =
          call(
              "sendto",
              socket,
              arena.allocateFrom(ValueLayout.JAVA_BYTE, message),
              (long) message.length,
              MSG_DONTWAIT,
              socketAddress(arena, ALL_NODES, linkIndex),
              SOCKADDR_IN6_BYTES);
    } finally {
      var _ = NativeLibrary.libc().call("close", socket);
    }
  }

  private static void setOption(Arena arena, int socket, int name, int value) throws IOException {
    MemorySegment argument = arena.allocateFrom(ValueLayout.JAVA_INT, value);
    var _ = call("setsockopt", socket, IPPROTO_IPV6, name, argument, Integer.BYTES);
  }

  /** Returns a sockaddr_in6 with neither a port nor a flow label. */
  private static MemorySegment socketAddress(Arena arena, InetAddress address, int linkIndex) {
    MemorySegment raw = arena.allocate(SOCKADDR_IN6_BYTES, Integer.BYTES);
    raw.asByteBuffer()
        .order(ByteOrder.nativeOrder())
        .putShort((short) AF_INET6)
        .position(Long.BYTES)
        .put(address.getAddress())
        .putInt(linkIndex);
    return raw;
  }

  private static int call(String function, Object... arguments) throws IOException {
    NativeLibrary.Result result = NativeLibrary.libc().call(function, arguments);
    if (result.value() < 0) {
      throw new IOException(
          "cannot send a neighbor advertisement, which needs CAP_NET_RAW and a link that is up: %s failed with errno %d"
              .formatted(function, result.error()));
    }
    return (int) result.value();
  }
}
