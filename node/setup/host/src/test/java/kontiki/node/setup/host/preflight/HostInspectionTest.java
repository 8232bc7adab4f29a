package kontiki.node.setup.host.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.network.ListeningSocket;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import org.junit.jupiter.api.Test;

class HostInspectionTest {

  @Test
  void findsListeningSocketAndOwner() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      ListeningSocket listener =
          ListeningSocket.all().stream()
              .filter(one -> one.port() == socket.getLocalPort())
              .findFirst()
              .orElseThrow();
      assertThat(listener.conflictsWithLoopback()).isTrue();
      assertThat(listener.describeOwner())
          .isEqualTo("java (process " + ProcessHandle.current().pid() + ")");
    }
  }

  @Test
  void exitedProcessIsNotMistakenForAnother() throws Exception {
    Process process = new ProcessBuilder("sleep", "1000").start();
    ProcessIdentity identity = ProcessIdentity.of(process.pid()).orElseThrow();
    assertThat(identity.isAlive()).isTrue();
    assertThat(identity.name()).isEqualTo("sleep");
    assertThat(new ProcessIdentity(identity.pid(), identity.startTicks() + 1).isAlive()).isFalse();
    new ProcessIdentity(identity.pid(), identity.startTicks() + 1).kill();
    assertThat(identity.isAlive()).isTrue();
    identity.kill();
    assertThat(process.waitFor(10, TimeUnit.SECONDS)).isTrue();
    assertThat(identity.isAlive()).isFalse();
  }

  /** Handles SIGQUIT without exiting, like a JVM that dumps its threads. */
  @Test
  void requestsThreadDump() throws Exception {
    String script = "trap 'echo waiting; exit' QUIT; echo ready; while :; do sleep 0.1; done";
    Process process = new ProcessBuilder("sh", "-c", script).start();
    try (BufferedReader lines = process.inputReader()) {
      assertThat(lines.readLine()).isEqualTo("ready");
      ProcessIdentity.of(process.pid()).orElseThrow().requestThreadDump();
      assertThat(lines.readLine()).isEqualTo("waiting");
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void readsProcessEnvironment() throws Exception {
    ProcessBuilder builder = new ProcessBuilder("setsid", "sleep", "1000");
    builder.environment().put("KONTIKI_CLUSTER", "c-" + ProcessHandle.current().pid());
    builder.environment().put("KONTIKI_COMPONENT", "kn1/proxy");
    Process process = builder.start();
    try {
      ClusterProcessFinder processes =
          new ClusterProcessFinder("c-" + ProcessHandle.current().pid());
      assertThat(
              Poller.until(
                  Duration.ofSeconds(5), () -> processes.component("kn1/proxy").isPresent()))
          .isTrue();
      assertThat(processes.component("kn1/proxy").orElseThrow().pid()).isEqualTo(process.pid());
      assertThat(processes.component("kn1/kubelet")).isEmpty();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void rejectsUnusualDataDirectory() throws IOException {
    assertThat(PreflightChecks.basicProblems(Path.of("/a b")))
        .anyMatch(line -> line.contains("unusual"));
    assertThat(PreflightChecks.basicProblems(Path.of("/" + "x".repeat(80))))
        .anyMatch(line -> line.contains("too long"));
  }
}
