package kontiki.pki.transport.internal.tcp;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A connected socket of this process, which other code owns and may close at any time. The
 * addresses tell it from a later socket with the same file descriptor. The constants are those of
 * amd64 and arm64.
 */
record LinuxSocket(int descriptor, InetSocketAddress local, InetSocketAddress peer) {
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOL_SOCKET = 1;
  private static final int SO_KEEPALIVE = 9;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_KEEPIDLE = 4;
  private static final int TCP_KEEPINTVL = 5;
  private static final int TCP_KEEPCNT = 6;
  private static final int TCP_INFO = 11;
  private static final int SOCKADDR_IN6_BYTES = 28;

  // The offsets of fields in struct tcp_info, and the length up to the last of them.
  private static final int RETRANSMITS = 2;
  private static final int PROBES = 3;
  private static final int LAST_DATA_RECV = 52;
  private static final int LAST_ACK_RECV = 56;
  private static final int TCP_INFO_BYTES = 60;

  private static final MethodHandle GETPEERNAME = link("getpeername", JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle GETSOCKNAME = link("getsockname", JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle CONNECT = link("connect", JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle GETSOCKOPT =
      link("getsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle SETSOCKOPT =
      link("setsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);

  /** Returns the sockets that are connected to one of the peers; none if /proc is unreadable. */
  static List<LinuxSocket> connectedTo(Set<InetSocketAddress> peers) {
    List<LinuxSocket> found = new ArrayList<>();
    for (String name :
        Objects.requireNonNullElse(new File("/proc/self/fd").list(), new String[0])) {
      int descriptor = Integer.parseInt(name);
      InetSocketAddress peer = address(GETPEERNAME, descriptor);
      if (peer != null && peers.contains(peer)) {
        InetSocketAddress local = address(GETSOCKNAME, descriptor);
        if (local != null) {
          found.add(new LinuxSocket(descriptor, local, peer));
        }
      }
    }
    return found;
  }

  /** Fails only if the socket has been closed, which {@link #progress} then reports. */
  void enableKeepalive(PeerTimeout timeout) {
    setOption(IPPROTO_TCP, TCP_KEEPINTVL, timeout.intervalSeconds());
    setOption(IPPROTO_TCP, TCP_KEEPCNT, timeout.probes());
    setOption(SOL_SOCKET, SO_KEEPALIVE, 1);
    // Set last, because Linux then counts the time for which the socket has already been idle.
    setOption(IPPROTO_TCP, TCP_KEEPIDLE, timeout.intervalSeconds());
  }

  /** Returns nothing once the socket is closed or disconnected. */
  Optional<TcpProgress> progress() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment info = arena.allocate(TCP_INFO_BYTES, Integer.BYTES);
      MemorySegment length = arena.allocateFrom(JAVA_INT, TCP_INFO_BYTES);
      if (!call(GETSOCKOPT, descriptor, IPPROTO_TCP, TCP_INFO, info, length)
          || !peer.equals(address(GETPEERNAME, descriptor))
          || !local.equals(address(GETSOCKNAME, descriptor))) {
        return Optional.empty();
      }
      return Optional.of(
          new TcpProgress(
              Byte.toUnsignedInt(info.get(JAVA_BYTE, RETRANSMITS)),
              Byte.toUnsignedInt(info.get(JAVA_BYTE, PROBES)),
              Math.min(
                  Integer.toUnsignedLong(info.get(JAVA_INT, LAST_DATA_RECV)),
                  Integer.toUnsignedLong(info.get(JAVA_INT, LAST_ACK_RECV)))));
    }
  }

  /**
   * Resets the connection by connecting it to {@code AF_UNSPEC}, which is zero. The owner's next
   * read or write fails, and the owner closes the descriptor. Returns whether that succeeded.
   */
  boolean reset() {
    try (Arena arena = Arena.ofConfined()) {
      return call(CONNECT, descriptor, arena.allocate(SOCKADDR_IN6_BYTES), SOCKADDR_IN6_BYTES);
    }
  }

  private void setOption(int level, int name, int value) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment argument = arena.allocateFrom(JAVA_INT, value);
      var _ = call(SETSOCKOPT, descriptor, level, name, argument, Integer.BYTES);
    }
  }

  /** Returns null unless the descriptor is an IP socket that has such an address. */
  private static @Nullable InetSocketAddress address(MethodHandle function, int descriptor) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment raw = arena.allocate(SOCKADDR_IN6_BYTES, Integer.BYTES);
      if (!call(function, descriptor, raw, arena.allocateFrom(JAVA_INT, SOCKADDR_IN6_BYTES))) {
        return null;
      }
      int family = raw.get(JAVA_SHORT, 0);
      if (family != AF_INET && family != AF_INET6) {
        return null;
      }
      MemorySegment ip = family == AF_INET ? raw.asSlice(4, 4) : raw.asSlice(8, 16);
      int port = Short.toUnsignedInt(raw.get(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), 2));
      return new InetSocketAddress(InetAddress.getByAddress(ip.toArray(JAVA_BYTE)), port);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an IP address has 4 or 16 bytes", e);
    }
  }

  private static MethodHandle link(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
  }

  /** Returns whether the function succeeded. */
  private static boolean call(MethodHandle function, Object... arguments) {
    try {
      return (int) function.invokeWithArguments(arguments) == 0;
    } catch (Throwable failure) {
      throw new IllegalStateException("cannot call a socket function: " + failure, failure);
    }
  }
}
