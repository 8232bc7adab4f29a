package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.util.stream.Stream;

/**
 * An IPv4 SCTP socket that calls libc directly, because the JDK's SCTP support needs an extra
 * library.
 */
final class SctpSocket implements AutoCloseable {
  private static final int AF_INET = 2;
  private static final int SOCK_STREAM = 1;
  private static final int IPPROTO_SCTP = 132;
  private static final int SOL_SOCKET = 1;
  private static final int SO_SNDTIMEO = 21;
  private static final int BACKLOG = 1024;

  /** The size of both sockaddr_in and timeval. */
  private static final int STRUCT_BYTES = 16;

  private final int socket = call("socket", AF_INET, SOCK_STREAM, IPPROTO_SCTP);

  static boolean isSupported() {
    try (SctpSocket one = new SctpSocket()) {
      return one.socket >= 0;
    }
  }

  /** Listens for associations. */
  void listen(String address, int port) {
    assertThat(call("bind", socket, socketAddress(address, port), STRUCT_BYTES)).isZero();
    assertThat(call("listen", socket, BACKLOG)).isZero();
  }

  /** Returns whether an association is established before the timeout. */
  boolean connects(String address, int port, int millis) {
    MemorySegment time =
        Arena.ofAuto().allocateFrom(ValueLayout.JAVA_LONG, millis / 1000, millis % 1000 * 1000L);
    assertThat(call("setsockopt", socket, SOL_SOCKET, SO_SNDTIMEO, time, STRUCT_BYTES)).isZero();
    return call("connect", socket, socketAddress(address, port), STRUCT_BYTES) == 0;
  }

  private static MemorySegment socketAddress(String address, int port) {
    MemorySegment socketAddress = Arena.ofAuto().allocate(STRUCT_BYTES, Short.BYTES);
    socketAddress.set(ValueLayout.JAVA_SHORT, 0, (short) AF_INET);
    socketAddress
        .asByteBuffer()
        .position(Short.BYTES)
        .putShort((short) port)
        .put(InetAddress.ofLiteral(address).getAddress());
    return socketAddress;
  }

  private static int call(String name, Object... arguments) {
    Linker linker = Linker.nativeLinker();
    ValueLayout[] shape =
        Stream.of(arguments)
            .map(one -> one instanceof Integer ? ValueLayout.JAVA_INT : ValueLayout.ADDRESS)
            .toArray(ValueLayout[]::new);
    try {
      return (int)
          linker
              .downcallHandle(
                  linker.defaultLookup().findOrThrow(name),
                  FunctionDescriptor.of(ValueLayout.JAVA_INT, shape))
              .invokeWithArguments(arguments);
    } catch (Throwable failed) {
      throw new IllegalStateException("cannot call " + name, failed);
    }
  }

  @Override
  public void close() {
    if (socket >= 0) {
      assertThat(call("close", socket)).isZero();
    }
  }
}
