package kontiki.node.setup.bootstrap.teardown;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimeLeftoverCleanupTest {
  private static final FileTime LONG_AGO = FileTime.fromMillis(0);

  @TempDir private Path sockets;

  @Test
  void removesSocketOfKilledShim() throws IOException {
    listen("killed").close();
    RuntimeLeftoverCleanup.removeDeadSockets(sockets, LONG_AGO);
    assertThat(sockets).isEmptyDirectory();
  }

  @Test
  void keepsSocketsOfOtherRuntimesEvenWhenBusy() throws IOException {
    try (var _ = listen("idle");
        var busy = listen("busy");
        var _ = SocketChannel.open(busy.getLocalAddress());
        var _ = SocketChannel.open(busy.getLocalAddress())) {
      RuntimeLeftoverCleanup.removeDeadSockets(sockets, LONG_AGO);
      assertThat(sockets.resolve("idle")).exists();
      assertThat(sockets.resolve("busy")).exists();
    }
  }

  @Test
  void keepsOlderSocketsAndOtherFiles() throws IOException {
    listen("earlier").close();
    Path earlier = sockets.resolve("earlier");
    FileTime later = FileTime.from(Files.getLastModifiedTime(earlier).toInstant().plusSeconds(1));
    Path file = Files.setLastModifiedTime(Files.createFile(sockets.resolve("file")), later);
    RuntimeLeftoverCleanup.removeDeadSockets(sockets, later);
    assertThat(earlier).exists();
    assertThat(file).exists();
  }

  private ServerSocketChannel listen(String name) throws IOException {
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(sockets.resolve(name)), 1);
  }
}
