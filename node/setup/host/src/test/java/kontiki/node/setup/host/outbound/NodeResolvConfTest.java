package kontiki.node.setup.host.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeResolvConfTest {
  @TempDir Path directory;

  private ClusterSpec cluster() {
    return new ClusterSpec("i", "m", directory, 1, 1, ProcessMode.SHARED, Optional.empty());
  }

  @Test
  void nodesQueryTheHostWithItsSearchDomains() {
    String host = "# resolved\r\nnameserver 127.0.0.53\r\noptions edns0\r\nsearch corp.example\r\n";
    assertThat(NodeResolvConf.text(cluster().withOutbound(true), host))
        .isEqualTo("nameserver 10.200.0.1\noptions edns0\nsearch corp.example\n");
    assertThat(NodeResolvConf.text(cluster(), host)).doesNotContain("nameserver");
  }

  @Test
  void userFileTakesPrecedence() throws IOException {
    ClusterSpec cluster = cluster().withOutbound(true);
    NodeResolvConf.write(cluster);
    Files.writeString(cluster.layout().userResolvConf(), "\ufeffnameserver 192.0.2.53\n");
    NodeResolvConf.write(cluster);
    assertThat(cluster.layout().nodeResolvConf()).hasContent("nameserver 192.0.2.53");
  }
}
