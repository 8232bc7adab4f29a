package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import kontiki.node.host.Main;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code kontiki compose} against a control plane. Most services have no replicas, so they need no
 * node.
 */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ComposeCommandTest {
  private static final String WITH_VOLUME =
      "services: {db: {image: db, scale: 0, volumes: ['data:/data']}}\n";

  private final Path file;
  private final Path kubeconfig;
  private String project = "";

  ComposeCommandTest(@TempDir Path directory, TestControlPlane controlPlane)
      throws IOException, InterruptedException {
    file = directory.resolve("compose.yaml");
    kubeconfig = controlPlane.adminKubeconfig();
  }

  @BeforeEach
  void nameProject(TestInfo test) {
    project = "compose-" + test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
  }

  private String run(int code, String command) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    int actual =
        Main.run(writer, writer, (command + " --kubeconfig=" + kubeconfig).split(" +", -1));
    assertThat(actual).as("%s", output).isEqualTo(code);
    return output.toString();
  }

  private String up(int code, String yaml, String... options) throws IOException {
    Files.writeString(file, yaml);
    return run(code, "compose -f " + file + " -p " + project + " up " + String.join(" ", options));
  }

  private void down(String options) {
    run(0, "compose -p " + project + " down " + options);
  }

  private List<String> names(String kinds) {
    return run(0, "ctl get -o name -n " + project + " " + kinds)
        .lines()
        .filter(line -> line.contains("/"))
        .toList();
  }

  @Test
  void downKeepsVolumes() throws IOException {
    up(0, WITH_VOLUME + "volumes: {data: {}}");
    down("");
    assertThat(names("deployments,services,networkpolicies,pvc"))
        .containsExactly("persistentvolumeclaim/data");
    down("--volumes");
    assertThat(names("pvc")).isEmpty();
  }

  @Test
  void neverDeletesAnExternalVolume() throws IOException {
    String external = WITH_VOLUME + "volumes: {data: {external: true}}";
    assertThat(up(1, external)).contains("the external PersistentVolumeClaim data does not exist");
    up(0, WITH_VOLUME + "volumes: {data: {}}");
    Files.writeString(file, external);
    run(0, "compose -f " + file + " -p " + project + " down --volumes");
    assertThat(names("pvc")).hasSize(1);
    up(0, external);
    down("--volumes");
    assertThat(names("pvc")).hasSize(1);
  }

  @Test
  void anUpdateDeletesObsoleteObjects() throws IOException {
    String yaml =
        "services: {web: {image: web, scale: 0, secrets: [key], %s}}\nsecrets: {key: {file: key}}";
    Files.writeString(file.resolveSibling("key"), "one");
    assertThat(
            up(
                0,
                yaml.formatted("ports: ['80:80'], deploy: {update_config: {order: start-first}}")))
        .contains("->80/tcp");
    List<String> secrets = names("secrets");
    Files.writeString(file.resolveSibling("key"), "two");
    assertThat(up(0, yaml.formatted("ports: ['127.0.0.1:81:80']"))).contains("service/web 81:80");
    assertThat(names("services")).containsExactly("service/web");
    assertThat(names("secrets")).hasSize(1).isNotEqualTo(secrets);
  }

  @Test
  void removesOrphansOnlyOnRequest() throws IOException {
    up(0, "services: {a: &a {image: a, scale: 0}, b: *a, c: *a}");
    String yaml = "services: {a: {image: a, scale: 0}, b: {image: b, profiles: [debug]}}";
    assertThat(up(0, yaml)).contains("no longer in the files: c;");
    assertThat(names("deployments")).hasSize(3);
    up(0, yaml, "--remove-orphans");
    assertThat(names("deployments")).containsExactly("deployment.apps/a", "deployment.apps/b");
  }

  @Test
  void aRefusedProjectChangesNothing() throws IOException {
    run(0, "ctl create namespace " + project);
    run(0, "ctl create deployment other --image=other --replicas=0 -n " + project);
    String yaml = "services: {first: {image: a}, %s}";
    assertThat(up(1, yaml.formatted("other: {image: a}")))
        .contains("does not belong to this project");
    assertThat(up(1, yaml.formatted("web: {image: a, mem_limit: 1m, mem_reservation: 2m}")))
        .contains("is invalid");
    assertThat(up(1, yaml.formatted("web: {image: a, user: www}")))
        .contains("compose.yaml:1: user: not supported");
    assertThat(up(1, yaml.formatted("web: {image: a, restart: no}"), "--strict"))
        .contains("--strict does not allow");
    assertThat(up(2, yaml, "--wait-timeout=0")).contains("at least 1");
    assertThat(names("services")).isEmpty();
    down("");
    assertThat(names("deployments")).containsExactly("deployment.apps/other");
  }

  @Test
  void waitsForDependencies() throws IOException {
    assertThat(
            up(
                1,
                "services: {web: {image: web, depends_on: [db]}, db: {image: db, platform:"
                    + " linux/none}}",
                "--wait-timeout=1"))
        .contains("web: waiting for db", "error: db: not ready within", "because db failed");
    assertThat(names("deployments")).containsExactly("deployment.apps/db");
    down("");
  }
}
