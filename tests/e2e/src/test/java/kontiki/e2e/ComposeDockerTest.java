package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.Manual;
import kontiki.e2e.support.Registry;
import kontiki.e2e.support.Variables;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the commands of compose/docker/behaviours under Docker Compose and under {@code kontiki
 * compose}. Each side must print what the table in docs/development/compose-docker.md shows.
 */
@Tag("long")
@Timeout(value = 45, unit = TimeUnit.MINUTES)
class ComposeDockerTest {
  private static final String REGISTRY = "127.0.0.1:5000";

  /** A line of the file "behaviours", and the outputs that the manual shows for it. */
  private record Behaviour(
      String name, String result, String where, String command, String docker, String kontiki) {}

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private final List<Behaviour> behaviours = readBehaviours();
  private Host host;
  private List<String> variables;

  private static List<Behaviour> readBehaviours() {
    List<String> lines =
        Documents.resource("compose/docker/behaviours")
            .lines()
            .filter(l -> l.matches("[^#].*"))
            .toList();
    List<String> rows =
        Manual.page("development/compose-docker.md")
            .lines()
            .filter(l -> l.matches("\\| [a-z].*"))
            .toList();
    assertThat(rows).isNotEmpty().hasSameSizeAs(lines);
    List<Behaviour> all = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String[] line = lines.get(i).split(" \\| ", 4);
      String[] row = rows.get(i).split("`? ?\\| ?`?", -1);
      assertThat(row[1]).isEqualTo(line[0]);
      assertThat(row[4]).as(line[0]).isEqualTo(line[1].replaceFirst("warns .*", "warning"));
      all.add(new Behaviour(line[0], line[1], line[2], line[3], row[2], row[3]));
    }
    return all;
  }

  @Test
  void theOutputsAreEqualUnlessTheResultSaysOtherwise() {
    for (Behaviour one : behaviours) {
      assertThat(one.docker.equals(one.kontiki)).as("%s", one).isEqualTo(one.result.equals("same"));
      if (one.result.equals("refused")) {
        assertThat(one.kontiki).as(one.name).isEqualTo("error: everything");
      }
    }
  }

  @Test
  void docker() {
    String compose =
        Variables.text("DOCKER_COMPOSE")
            .orElseGet(() -> LocalCommands.condaProgram("docker-compose=5.5", "docker-compose"));
    addHost("side=docker", "DOCKER_COMPOSE=" + compose, "DOCKER_HOST=unix:///run/docker.sock");
    host.write("/var/lib/daemon.json", "{\"exec-opts\": [\"native.cgroupdriver=cgroupfs\"]}");
    new DetachedCommand(host, "dockerd", "dockerd", "--config-file=/var/lib/daemon.json")
        .await(60, () -> run("docker version").succeeds());
    Registry.startPlain(host, REGISTRY);
    observe("", Behaviour::docker);
  }

  @Test
  void kontiki() {
    addHost("side=kontiki");
    var cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated");
    DetachedCommand registry =
        Registry.startPlain(host, REGISTRY, "nsenter", "--net=/run/netns/kn1");
    observe("--strict", Behaviour::kontiki);

    Result strict = run("side_compose warned up --strict");
    behaviours.stream()
        .filter(one -> one.result.startsWith("warns "))
        .forEach(one -> strict.fails(one.result.replaceFirst("warns ", "^Warning: .*")));
    registry.stop();
    cluster.down();
  }

  private void addHost(String... sideVariables) {
    host = testbed.addHost("alpha");
    variables = LocalCommands.concat(List.of("env", "kontiki=" + host.launcher()), sideVariables);
    host.run("cp", "-r", LocalCommands.resource("compose/docker").toString(), "/var/lib/projects")
        .succeeds();
    run("mkdir {main,warned,operated}/shared main/bound && ./observer-images").succeeds();
  }

  private void observe(String upFlags, Function<Behaviour, String> expected) {
    run("push_observer 1 && side_load 1").succeeds();
    run("side_compose main up -d " + upFlags + " && side_compose warned up -d").succeeds();
    var softly = new SoftAssertions();
    for (Behaviour one : behaviours) {
      // Only the output is compared, so a command whose exit code matters prints it.
      Result result =
          one.where.equals("host")
              ? run(one.command)
              : run("side_exec \"$@\"", one.where, one.command);
      String output = result.stdout().strip().replaceAll("\\s+", " ");
      testbed.step(one.name + ": " + output);
      softly
          .assertThat(output.isEmpty() ? "(empty)" : output)
          .as("%s: %s", one.name, result.stderr())
          .isEqualTo(expected.apply(one));
    }
    softly.assertAll();
    run("side_compose operated -p operated down -v --remove-orphans").succeeds();
    run("side_compose main down -v && side_compose warned down -v").succeeds();
    run("side_compose removal -p removal down -v").succeeds();
  }

  /** Runs a script that may call the functions in compose/docker/functions. */
  private Result run(String script, String... arguments) {
    String all = "cd /var/lib/projects && . ./functions || exit\n" + script;
    List<String> bash =
        LocalCommands.concat(variables, "bash", "-uo", "pipefail", "-c", all, "bash");
    return host.run(LocalCommands.concat(bash, arguments));
  }
}
