package kontiki.node.kubelet.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShortSocketPathsTest {
  @Test
  void reachesSocketThatFitsOnlyBelowTheStandardDirectory(@TempDir Path directory)
      throws IOException {
    Path root = Files.createDirectory(directory.resolve("node".repeat(30)));
    Path socket = root.resolve("s".repeat(107 - "/var/lib/kubelet/".length()));

    try (var paths = new ShortSocketPaths(root);
        var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      var address = UnixDomainSocketAddress.of(paths.apply(socket));
      server.bind(address);

      assertThat(socket).exists();
      try (var client = SocketChannel.open(address)) {
        assertThat(client.isConnected()).isTrue();
      }
    }
  }
}
