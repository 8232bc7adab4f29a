package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.chaos.fault.PeerProxyNetwork;
import kontiki.node.host.Main;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output and exit codes of {@code kontiki dashboard}. */
class DashboardCommandTest {
  @TempDir static Path directory;
  private static TestApiServer server;
  private static Path kubeconfig;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** Returns the error message. */
  private static String fails(int code, Path config, String option) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    assertThat(
            Main.run(
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                "dashboard",
                "--kubeconfig=" + config,
                option))
        .isEqualTo(code);
    assertThat(out.toString()).isEmpty();
    return err.toString();
  }

  @Test
  void rejectsAnInvalidPort() {
    for (String port : List.of("-1", "65536", "http")) {
      assertThat(fails(2, kubeconfig, "--port=" + port)).contains("--port", port);
    }
  }

  @Test
  void failsWithoutAKubeconfigOrContext() {
    assertThat(fails(1, directory.resolve("missing"), "--no-browser")).contains("missing");
    assertThat(fails(1, kubeconfig, "--context=other")).contains("other");
  }

  @Test
  void failsIfThePortIsInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertThat(fails(1, kubeconfig, "--port=" + taken.getLocalPort()))
          .contains(":" + taken.getLocalPort(), "choose another --port");
    }
  }

  @Test
  void failsIfTheServerIsUnreachable() throws IOException {
    String url = "https://127.0.0.1:" + PeerProxyNetwork.freePort();
    Path config =
        Files.writeString(
            directory.resolve("down"), Files.readString(kubeconfig).replace(server.url(), url));
    assertThat(fails(1, config, "--no-browser")).contains("cannot reach the API server " + url);
  }

  /** Runs the command as a job of a shell on a terminal, where Enter was already pressed. */
  @Test
  @Tag("long")
  void runsInTheBackgroundAndPrintsAnotherLinkInTheForeground(@TempDir Path work) throws Exception {
    Path opener =
        Files.writeString(
            work.resolve("xdg-open"),
            "#!/bin/sh\necho \"$* $(stat -c %a \"$1\") $(cat \"$1\")\" >opened\nexit 3\n");
    Files.setPosixFilePermissions(opener, PosixFilePermissions.fromString("rwx------"));
    String dashboard =
        ComponentProcess.command(List.of("dashboard", "--read-only", "--kubeconfig=" + kubeconfig))
            .stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    Files.writeString(
        work.resolve("job"),
        """
        set -m
        DISPLAY=:0 PATH=$PWD:$PATH %s &
        trap 'kill -9 $!' EXIT
        read -r _ <resume
        echo "state: $(jobs)" | cut -c1-30
        fg >/dev/null
        """
            .formatted(dashboard));
    String terminal =
        "cd " + work + " && mkfifo resume && exec script -qc 'bash job' /dev/null <<<''";
    try (ComponentProcess shell =
            ComponentProcess.launch(work, "dashboard", "info", List.of("bash", "-c", terminal));
        HttpClient http = HttpClient.newHttpClient()) {
      assertThat(shell.line(line -> line.startsWith("Dashboard")))
          .matches("Dashboard for test \\(v.*\\), read-only:");
      String link = shell.line(line -> line.contains("#code=")).strip();
      assertThat(link).matches("http://127\\.0\\.0\\.1:\\d+/#code=[\\w-]{32}");
      assertThat(shell.line(line -> line.startsWith("Cannot start a browser"))).endsWith("code 3");
      assertThat(Files.readString(work.resolve("opened")))
          .matches("/[^#]*\\.html 600 <meta .*#code=.*\\s*");
      HttpRequest page =
          HttpRequest.newBuilder(URI.create(link)).timeout(Duration.ofMinutes(1)).build();
      assertThat(http.send(page, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(200);
      Files.writeString(work.resolve("resume"), "\n");
      assertThat(shell.line(line -> line.startsWith("state:"))).contains("Running");
      assertThat(shell.line(line -> line.contains("#code=") && !line.contains(link)))
          .contains(link.substring(0, link.indexOf('#')));
    }
  }
}
