package kontiki.kvstore.server;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Allocates ports that stay free while a member is starting or down. They are below the ephemeral
 * range and the ports of other modules' tests. Each process reserves a block by listening on its
 * first port and hands out the rest round-robin.
 */
public final class TestPortAllocator {
  private static final int FIRST = 3_000;
  private static final int END = 10_000;
  private static final int BLOCK = 500;

  private static @Nullable ServerSocket reservation;
  private static int nextOffset;

  private TestPortAllocator() {}

  public static synchronized List<Integer> take(int count) throws IOException {
    if (reservation == null) {
      reservation = reserveBlock();
    }
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      int port = reservation.getLocalPort() + 1 + nextOffset++ % (BLOCK - 1);
      Optional<ServerSocket> free = listen(port);
      if (free.isPresent()) {
        free.get().close();
        ports.add(port);
      }
    }
    return List.copyOf(ports);
  }

  private static ServerSocket reserveBlock() throws IOException {
    for (int first = FIRST; first < END; first += BLOCK) {
      Optional<ServerSocket> free = listen(first);
      if (free.isPresent()) {
        return free.get();
      }
    }
    throw new IOException("other processes hold all port blocks below " + END);
  }

  private static Optional<ServerSocket> listen(int port) throws IOException {
    try {
      return Optional.of(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
    } catch (BindException taken) {
      return Optional.empty();
    }
  }
}
