package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a real Helm through the lifecycle of a chart release. */
class HelmTest {
  @TempDir static Path directory;

  private static TestApiServer server;
  private static TestClient client;
  private static Path kubeconfig;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
    kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  static List<Path> versions() {
    List<Path> found =
        Stream.of("helm.3", "helm.4").map(KubectlRunner::find).flatMap(Optional::stream).toList();
    Assumptions.assumeFalse(found.isEmpty(), "skipped: neither helm.3 nor helm.4 is on the PATH");
    return found;
  }

  /** Each program keeps its state in the test's directory. */
  private static KubectlRunner.Result run(Path helm, String... arguments) throws Exception {
    String name = helm.getFileName().toString();
    List<String> command =
        new ArrayList<>(
            List.of(
                "env", "HOME=" + directory.resolve(name), "KUBECONFIG=" + kubeconfig, "" + helm));
    command.addAll(List.of(arguments));
    return KubectlRunner.execute(directory, "", command);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void installsUpgradesAndRollsBackChart(Path helm) throws Exception {
    String release = helm.getFileName().toString().replace(".", "-");
    String deployment = "/apis/apps/v1/namespaces/default/deployments/" + release + "-chart";
    run(helm, "create", "chart").ok();
    run(helm, "install", release, "chart").ok().outputContains("STATUS: deployed");
    run(helm, "install", release, "chart").fails().outputContains("a name that is still in use");
    assertThat(client.get(deployment).ok().integerAt("spec", "replicas")).isEqualTo(1);
    run(
            helm,
            "upgrade",
            release,
            "chart",
            "--set",
            "replicaCount=3",
            "--set",
            "ingress.enabled=true")
        .ok();
    assertThat(client.get(deployment).ok().integerAt("spec", "replicas")).isEqualTo(3);
    run(helm, "rollback", release, "1").ok().outputContains("Rollback was a success");
    assertThat(client.get(deployment).ok().integerAt("spec", "replicas")).isEqualTo(1);
    run(helm, "history", release).ok().outputContains("superseded", "Rollback to 1");
    run(helm, "template", "chart", "--validate").ok();
    run(helm, "uninstall", release).ok().outputContains("uninstalled");
    client.get(deployment).rejected(404);
    assertThat(client.get("/api/v1/secrets?labelSelector=owner%3Dhelm").ok().objects("items"))
        .isEmpty();
  }
}
