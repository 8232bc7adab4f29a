package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests completion against a real API server, and in real shells. */
class ShellCompletionTest {
  private static final String ODD_NAME = "odd:$(touch x);`touch x` 'a\" *";

  @TempDir static Path directory;
  private static TestApiServer server;
  private static Path kubeconfig;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    kubeconfig = directory.resolve("config");
    KubeConfig admin = KubeConfig.load(server.kubeconfig(CertificateSet.API_SERVER, "admin"));
    admin
        .merge(KubeConfig.of("offline", "user", "https://127.0.0.1:1", "", "", ""))
        .withCurrentContext(admin.currentContext())
        .write(kubeconfig);
    String role = "{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: '%s'}}";
    Path roles =
        Files.writeString(
            directory.resolve("roles.yaml"),
            role.formatted(ODD_NAME.replace("'", "''")) + "\n---\n" + role.formatted("--all"));
    for (String line :
        List.of(
            "create namespace shop",
            "-n shop create deployment web --image=nginx",
            "-n shop create configmap blue",
            "-n shop create configmap green",
            "-n shop create -f " + roles,
            "-n default create configmap other")) {
      var _ = ctl(line);
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String ctl(String line) {
    return InteractiveShell.run(("ctl --kubeconfig=" + kubeconfig + " " + line).split(" "));
  }

  /** Returns the values, after the fallback unless that is "none". */
  private static List<String> complete(String line) {
    String text = "kontiki " + line.replaceFirst("^ctl ", "ctl --kubeconfig " + kubeconfig + " ");
    List<String> lines = InteractiveShell.run("__complete", text).lines().toList();
    return lines.getFirst().equals("none") ? lines.subList(1, lines.size()) : lines;
  }

  /** '_' is the cursor. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sta_                                    | status
          super_                                  |
          help ctl ge_                            | get
          kv --endpoints a:1 lease re_            | revoke
          kv get _                                |
          kv snapshot restore _                   | files
          pki list --dir _                        | directories
          ctl apply -f _                          | files
          ctl get --names_                        | --namespace
          ctl get -o json --outp_                 |
          ctl get -oy_                            | -oyaml
          ctl --context off_                      | offline
          ctl -n sh_                              | shop
          ctl get --namespace=sh_                 | --namespace=shop
          ctl get deploy_                         | deployments
          ctl get pods,configm_                   | pods,configmaps
          ctl get sv_                             | svc
          ctl rollout restart _                   | daemonsets deployments statefulsets
          ctl scale d_                            | deployments
          ctl tree deploy_                        | deployments/
          ctl -n shop get cm _                    | blue green
          ctl get cm -nshop blue _                | green
          ctl delete -n=shop cm/blue cm/_         | cm/green
          ctl -n default describe cm o_           | other
          ctl -n shop logs deployment/_           | deployment/web
          ctl -n shop logs deployment/web -c _    | nginx
          ctl -n shop exec deployment/web -- _    |
          ctl -n shop create configmap _          |
          ctl -n shop get nothing _               |
          ctl -n shop get cm --context offline _  |
          ctl -n shop get cm --context missing _  |
          """)
  void completes(String line, String expected) {
    assertThat(String.join(" ", complete(line.replace("_", ""))))
        .isEqualTo(expected == null ? "" : expected);
  }

  @Test
  void leavesOutNamesThatLookLikeOptions() {
    assertThat(complete("ctl -n shop delete role ")).containsExactly(ODD_NAME);
  }

  @Test
  void commandsAcceptTheCompletedOutputFormats() throws IOException {
    Path template = Files.writeString(directory.resolve("template"), "{.kind}");
    for (String command :
        List.of("get cm", "create configmap x --dry-run=client", "events", "problems")) {
      List<String> formats = complete("ctl " + command + " -o ");
      assertThat(formats).as(command).contains("json", "yaml");
      for (String format : formats) {
        String argument =
            switch (format) {
              case "jsonpath=" -> "{.kind}";
              case "jsonpath-file=" -> template.toString();
              case "custom-columns=" -> "KIND:.kind";
              default -> "";
            };
        var _ = ctl("-n default " + command + " -o " + format + argument);
      }
    }
  }

  @Test
  void givesUpOnAServerThatDoesNotRespond() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Path file = directory.resolve("unresponsive");
      KubeConfig.load(kubeconfig)
          .withServers(List.of("https://127.0.0.1:" + silent.getLocalPort()))
          .write(file);
      long start = System.nanoTime();
      assertThat(complete("ctl --kubeconfig " + file + " get ")).isEmpty();
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"bash", "zsh", "fish"})
  void shellInsertsTheValues(String name) throws IOException {
    assumeTrue(Files.isExecutable(Path.of("/bin", name)), name + " is not installed");
    String ctl = "kontiki ctl --kubeconfig " + kubeconfig;
    try (var shell = new InteractiveShell(name, directory)) {
      assertThat(shell.type("kontiki pk\tiss\tstore-p\t--use=cl\t"))
          .containsExactly("pki", "issue", "store-peer", "--use=client");
      assertThat(shell.type(ctl + " -n sh\ttree deploy\tw\t--context=off\t"))
          .endsWith("shop", "tree", "deployments/web", "--context=offline");
      for (String typed : List.of("o", "odd:")) {
        assertThat(shell.type(ctl + " -n shop get role " + typed + "\t"))
            .endsWith("role", ODD_NAME);
      }
      assertThat(shell.type("bin/kontiki ctl apply -f roles.y\t--kubeconfig=confi\t"))
          .endsWith("roles.yaml", "--kubeconfig=config");
      assertThat(shell.type("kontiki kv get roles.y\t")).endsWith("roles.y");
    }
    assertThat(directory.resolve("x")).doesNotExist();
  }
}
