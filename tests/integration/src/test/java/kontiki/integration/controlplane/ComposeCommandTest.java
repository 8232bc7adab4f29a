package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.Json;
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
    return runOffline(code, command + " --kubeconfig=" + kubeconfig);
  }

  /** EMPTY and BLANK stand for such arguments. */
  private static String runOffline(int code, String command) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    String[] arguments =
        Stream.of(command.split(" +", -1))
            .map(word -> word.replace("EMPTY", "").replace("BLANK", " "))
            .toArray(String[]::new);
    int actual = Main.run(writer, writer, arguments);
    assertThat(actual).as("%s: %s", command, output).isEqualTo(code);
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
  void downDeletesOnlyWhatTheFilesEnable() throws IOException {
    String yaml =
        """
        volumes: {app: {}, shared: {}, debug: {}, old: {}}
        services:
          app: {image: a, scale: 0, volumes: ['app:/a', 'shared:/b'], env_file: app.env}
          debug: {image: a, scale: 0, volumes: ['debug:/a', 'shared:/b'], profiles: [debug]}
        """;
    Path variables = Files.createFile(file.resolveSibling("app.env"));
    up(0, yaml + "  old: {image: a, scale: 0, volumes: ['old:/a']}", "app debug old");
    Files.writeString(file, yaml);
    Files.delete(variables);
    String compose = "compose -f " + file + " -p " + project;
    assertThat(run(0, compose + " --profile EMPTY down"))
        .contains("old is kept", "Add --volumes to delete volumes.");
    run(0, compose + " down --volumes");
    assertThat(shortNames("deployments")).containsExactly("debug", "old");
    assertThat(shortNames("pvc")).containsExactly("debug", "old", "shared");
    run(0, compose + " --profile debug down --volumes --remove-orphans");
    assertThat(shortNames("deployments,pvc")).containsExactly("old");
  }

  private List<String> shortNames(String kinds) {
    return names(kinds).stream().map(name -> name.substring(name.indexOf('/') + 1)).toList();
  }

  @Test
  void anUnclearArgumentDeletesNothing() throws IOException {
    up(0, WITH_VOLUME + "volumes: {data: {}}");
    String all = "deployments,services,networkpolicies,pvc";
    List<String> before = names(all);
    Files.writeString(file, "name: " + project + "\nservices: {new: {image: a, scale: 0}}");
    """
    1 -f FILE -p EMPTY down -v --remove-orphans
    1 -f FILE -p BLANK down -v --remove-orphans
    1 -p NAME,a=b down -v
    2 -p other -p NAME down -v
    1 -p NAME -f EMPTY down -v
    1 -p NAME -f BLANK down -v
    1 -p NAME -f FILE.absent down -v
    1 -f FILE -f EMPTY down -v --remove-orphans
    1 -f FILE --env-file EMPTY down -v --remove-orphans
    1 -f FILE --project-directory EMPTY down -v --remove-orphans
    1 -p NAME --project-directory EMPTY down -v
    1 -p NAME down -v --context EMPTY
    2 -p NAME down -v EMPTY
    2 -p NAME down -v db
    2 -p NAME down -v -n other
    2 -p NAME down -v --volumes=false
    0 -f FILE -f FILE down -v
    0 -f FILE down -v --remove-orphans=false
    1 -f FILE up --remove-orphans EMPTY
    1 -f FILE up --remove-orphans BLANK
    1 -f FILE up --force-recreate EMPTY
    2 -f FILE up --remove-orphans --pull EMPTY
    """
        .lines()
        .forEach(line ->
            run(
                line.charAt(0) - '0',
                "compose"
                    + line.substring(1).replace("FILE", file.toString()).replace("NAME", project)));
    assertThat(names(all)).isEqualTo(before);
  }

  @Test
  void forceRecreateChangesOnlyTheGivenServices() throws IOException {
    String yaml =
        "services: {db: {image: a, scale: 0}, web: {image: a, scale: 0, depends_on: [db]}}";
    up(0, yaml);
    up(0, yaml, "--force-recreate web");
    up(0, yaml);
    assertThat(
            run(0, "ctl get deployments -o jsonpath={.items[*].metadata.generation} -n " + project))
        .isEqualToIgnoringNewLines("1 2");
  }

  @Test
  void outputEscapesControlCharacters() throws IOException {
    Files.writeString(
        file, "services: {web: {image: a, environment: {A: \"\\x9b2J\", B: \"a\\u202e\"}}}");
    String compose = "compose -p shop -f " + file;
    String json = runOffline(0, compose + " config --format json");
    String yaml = runOffline(0, compose + " config");
    assertThat(json + yaml + runOffline(0, compose + " convert"))
        .doesNotContainPattern("[^\\n -~]");
    Files.writeString(file, yaml);
    assertThat(Json.parseObject(runOffline(0, compose + " config --format json")))
        .isEqualTo(Json.parseObject(json));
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
  void aChangedVariableReplacesItsSecretAndTheOldRevision() throws IOException {
    String yaml = "services: {db: {image: a, scale: 0, environment: [UNUSED=, PASSWORD=%s]}}";
    String generation = "ctl get deployment db -o jsonpath={.metadata.generation} -n " + project;
    up(0, yaml.formatted("first-word"));
    up(0, yaml.formatted("first-word"));
    assertThat(run(0, generation)).isEqualToIgnoringNewLines("1");
    List<String> revisions = names("replicasets");

    up(0, yaml.formatted("second-word"));
    assertThat(run(0, generation)).isEqualToIgnoringNewLines("2");
    assertThat(names("secrets")).containsExactly("secret/db.environment.2");
    assertThat(names("replicasets")).hasSize(1).isNotEqualTo(revisions);
    assertThat(run(0, "ctl get deployments,replicasets -o yaml -n " + project))
        .doesNotContain("-word");
  }

  @Test
  void aJobReplacesADeploymentOnlyAfterItsPodsHaveStopped() throws IOException {
    String yaml = "services: {db: {image: a, platform: linux/none, mem_limit: 2m, %s}}";
    up(0, yaml.formatted("restart: always, scale: 0"));
    Path pod = file.resolveSibling("pod.yaml");
    Files.writeString(
        pod,
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: old, labels: {compose.kontiki.io/project: %s, compose.kontiki.io/service: db}}
        spec: {schedulerName: none, automountServiceAccountToken: false, containers: [{name: db, image: a}]}
        """
            .formatted(project));
    run(0, "ctl wait --for=create serviceaccount/default -n " + project);
    run(0, "ctl create -f " + pod + " -n " + project);
    assertThat(up(1, yaml.formatted(""), "--wait-timeout=1")).contains("pods did not stop");
    assertThat(names("deployments,jobs")).isEmpty();

    run(0, "ctl delete pod old -n " + project);
    assertThat(up(1, yaml.formatted(""), "--wait-timeout=1")).contains("not ready within");
    assertThat(up(1, yaml.formatted("mem_reservation: 3m"))).contains("is invalid");
    assertThat(names("deployments,jobs")).containsExactly("job.batch/db");
    down("");
  }

  @Test
  void onlyNewVolumesReplaceAStatefulSet() throws IOException {
    String yaml =
        "services: {db: {image: a, platform: linux/none, restart: always, volumes: [/a]}}";
    String scaled = "--wait-timeout=1 --scale db=2";
    String uid = "ctl get statefulset db -o jsonpath={.metadata.uid} -n " + project;
    assertThat(up(1, yaml, scaled)).contains("not ready within");
    String first = run(0, uid);
    assertThat(up(1, yaml, scaled, "--force-recreate")).contains("not ready within");
    assertThat(run(0, uid)).isEqualTo(first);
    assertThat(names("pvc")).hasSize(2);

    run(0, "compose -p " + project + " stop");
    assertThat(up(1, yaml, scaled, "--renew-anon-volumes")).contains("not ready within");
    assertThat(run(0, uid)).isNotEqualTo(first);
    assertThat(names("pvc")).hasSize(4);
    down("--volumes");
    assertThat(names("statefulsets,pvc")).isEmpty();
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
    assertThat(up(1, yaml.formatted("web: {image: a, mem_swappiness: 0}"), "--strict"))
        .contains("--strict does not allow");
    assertThat(up(2, yaml, "--wait-timeout=0")).contains("at least 1");
    assertThat(names("services")).isEmpty();
    down("");
    assertThat(names("deployments")).containsExactly("deployment.apps/other");
  }

  @Test
  void noDepsAndScaleChangeOnlyTheGivenService() throws IOException {
    String yaml = "services: {db: {image: a}, web: {image: a, scale: 2, depends_on: [db]}}";
    assertThat(up(1, yaml, "--no-deps --scale db=0 web")).contains("no such service");
    up(2, yaml, "--scale web=-1");
    up(2, yaml, "--scale web");
    up(0, yaml, "--no-deps --scale web=0 web");
    assertThat(shortNames("deployments")).containsExactly("web");
  }

  @Test
  void startRestoresTheReplicasOfARepeatedStop() throws IOException {
    String compose = "compose -f " + file + " -p " + project;
    String replicas = "ctl get deployment web -o jsonpath={.spec.replicas} -n " + project;
    up(
        1,
        "services: {web: {image: a, restart: always, platform: linux/none}}",
        "--scale web=2 --wait-timeout=1");
    run(0, compose + " stop");
    run(0, compose + " stop web");
    assertThat(run(0, compose + " ps")).contains("stopped");
    assertThat(run(0, replicas)).isEqualToIgnoringNewLines("0");
    assertThat(run(1, compose + " start --wait-timeout=1")).contains("not ready within");
    assertThat(run(1, compose + " stop EMPTY")).contains("no such service");
    assertThat(run(1, "compose -p " + project + " restart other")).contains("no such service");
    assertThat(run(0, replicas)).isEqualToIgnoringNewLines("2");
    down("");
  }

  @Test
  void aRunThatCannotStartLeavesOnlyTheService() throws IOException {
    up(
        0,
        "services: {web: {image: a, scale: 0, platform: linux/none, hostname: www, ports: [80]}}");
    String all = "deployments,jobs,services,networkpolicies";
    List<String> before = names(all);
    String run = "compose -f " + file + " -p " + project + " run --kubeconfig=" + kubeconfig;
    assertThat(runOffline(1, run + " --wait-timeout=1 web true")).contains("did not start");
    assertThat(runOffline(1, run + " --name web web true")).contains("is in use");
    assertThat(runOffline(1, run + " -u www web true")).contains("the command line: user: ");
    assertThat(names(all)).isEqualTo(before);
  }

  @Test
  void sharesANetworkUntilAProjectLeaves() throws IOException, InterruptedException {
    String first = project;
    String network = "\nnetworks: {web: {name: " + first + ", external: true}}";
    String proxy = "services: {proxy: &s {image: a, scale: 0, networks: [web]}%s}" + network;
    up(0, proxy.formatted(""));
    project = "compose-blog";
    String blog =
        "services: {blog: {image: a, scale: 0, networks: {web: {aliases: [www]}}}}" + network;
    assertThat(up(0, blog)).contains("Sharing a network with the project " + first);
    project = first;
    String links = "services -l compose.kontiki.io/peer";
    assertThat(shortNames(links)).containsExactly("blog", "www");
    up(0, proxy.formatted(", www: *s"));
    assertThat(shortNames(links)).containsExactly("blog");
    project = "compose-blog";
    up(0, "services: {blog: {image: a, scale: 0}}");
    assertThat(names("services,networkpolicies -l compose.kontiki.io/peer")).isEmpty();
    up(0, blog);
    run(0, "ctl delete namespace compose-blog");
    project = first;
    assertThat(
            Poller.until(
                Duration.ofMinutes(1),
                () -> names("services,networkpolicies -l compose.kontiki.io/peer").isEmpty()))
        .isTrue();
    down("");
    assertThat(run(0, "ctl get configmaps -n kube-system")).doesNotContain(first);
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
    assertThat(names("deployments,jobs")).containsExactly("job.batch/db");
    down("");
  }
}
