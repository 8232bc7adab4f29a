package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests in a new JVM, whose only name service is a hosts file in its own namespaces. */
class HostResolverProviderTest {
  @TempDir Path directory;

  /** Prints the host's name as Ratis gets it, and then resolves that host. */
  static final class Lookups {
    static void main() throws IOException {
      System.out.println(ManagementFactory.getRuntimeMXBean().getName().replaceFirst(".*@", ""));
      System.out.println(InetAddress.getByName("member").getHostAddress());
    }
  }

  @Test
  void skipsOnlyLookupOfRuntimeBean() throws IOException {
    Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.7 member\n");
    Process jvm =
        new ProcessBuilder(
                "unshare",
                "--net",
                "--mount",
                "--uts",
                "sh",
                "-c",
                "hostname member && mount --bind \"$0\" /etc/hosts && exec \"$@\"",
                hosts.toString(),
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Lookups.class.getName())
            .redirectErrorStream(true)
            .start();
    assertThat(jvm.inputReader().lines()).endsWith("localhost", "127.0.0.7");
  }
}
