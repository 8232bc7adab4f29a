package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The isolated cluster that all tests of this module share: two nodes, three datastore members and
 * a gateway. It starts when a test first needs it, which needs root. It is removed after the last
 * test, even if the JVM is killed, and its logs stay in target/cluster-logs.
 */
public final class LiveCluster implements AutoCloseable {
  private static final Path ROOT = Path.of(System.getProperty("kontiki.root"));

  /** Starts the cluster, and removes it when standard input is closed. */
  private static final String SCRIPT =
      """
      work=$1 hardened=$2 data=$1/data
      export KUBECONFIG=$work/kubeconfig
      unset SUDO_USER
      trap : INT TERM HUP
      if "$0" up --isolated --yes --nodes 2 --members 3 --gateway --hardened="$hardened" --data-dir "$data" >&2 </dev/null; then
        echo started
        cat
      fi
      rm -rf target/cluster-logs
      cp -r "$data/log" target/cluster-logs
      "$0" down --yes --grace-period 0 --data-dir "$data" >&2 && rm -rf --one-file-system "$work"
      """;

  private static final Path LOG = Path.of("target/cluster.log");

  private final Path work;
  private final Process script;

  private LiveCluster() throws IOException {
    assertThat(Files.getAttribute(Path.of("/proc/self"), "unix:uid"))
        .as("the user ID: these tests start a cluster, so run them as root")
        .isEqualTo(0);
    work = Files.createTempDirectory("kontiki-conformance.");
    String hardened = Boolean.toString("1".equals(System.getenv("HARDENED")));
    script =
        new ProcessBuilder("bash", "-c", SCRIPT, ROOT + "/kontiki", work.toString(), hardened)
            .redirectError(LOG.toFile())
            .start();
    String first = script.inputReader().readLine();
    assertThat(first)
        .as("the start of the cluster:%n%s", Files.readString(LOG))
        .isEqualTo("started");
  }

  /** Returns the running cluster. If it cannot start, each call fails with the same error. */
  static LiveCluster of(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .getOrComputeIfAbsent(LiveCluster.class, _ -> start(), LiveCluster.class);
  }

  private static LiveCluster start() {
    try {
      return new LiveCluster();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Path dataDirectory() {
    return work.resolve("data");
  }

  Path kubeconfig() {
    return dataDirectory().resolve("admin.kubeconfig");
  }

  @Override
  public void close() throws IOException {
    script.getOutputStream().close();
    int exitCode = script.onExit().join().exitValue();
    assertThat(exitCode).as("the removal of the cluster:%n%s", Files.readString(LOG)).isZero();
  }
}
