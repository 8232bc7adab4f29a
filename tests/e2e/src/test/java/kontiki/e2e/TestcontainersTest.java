package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.ContainerGuest;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of node/testcontainers on Java 17, against Podman's Docker API in a guest. */
@Tag("long")
class TestcontainersTest {
  private static final String JAVA = "/usr/lib/jvm/java-17-openjdk-amd64/bin/java";
  private static final String BUILD =
      """
      cd "$0"
      tests/tools/installing/packages "openjdk-17-jre-headless=$1"
      mvn --batch-mode --quiet -Dunchecked -P '!test-support' --projects node/testcontainers clean test-compile dependency:copy-dependencies
      """;
  private static final String RUN =
      """
      printf '%%s\\n' '[engine]' 'service_timeout = 0' >/etc/containers/containers.conf
      systemctl start podman.socket
      cd %s/node/testcontainers/target
      # Ryuk's image would have to be pulled.
      DOCKER_HOST=unix:///run/podman/podman.sock TESTCONTAINERS_RYUK_DISABLED=true \\
        %s -XX:TieredStopAtLevel=1 -Dkontiki.version=%s -cp 'classes:test-classes:dependency/*' \\
        org.junit.platform.console.ConsoleLauncher execute --disable-ansi-colors \\
        --select-class kontiki.node.testcontainers.ContainerScenarios
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void theModulesWorkOnJava17WithPodman() {
    List<String> build = List.of("bash", "-ec", BUILD, LocalCommands.ROOT.toString(), JAVA);
    LocalCommands.run(Duration.ofMinutes(15), "", build).succeeds();
    ContainerGuest guest = new ContainerGuest(testbed, "podman");
    for (String image : List.of("kontiki", "kontiki-etcd")) {
      guest.shell("podman load -i " + guest.archive(image)).succeeds();
    }

    testbed.step("the modules' tests");
    String report =
        guest
            .shell(RUN.formatted(LocalCommands.ROOT, JAVA, ContainerGuest.version()))
            .succeeds(" [1-9]\\d* tests successful", " 0 tests skipped")
            .stdout();
    report.lines().filter(line -> line.contains(" started in ")).forEach(testbed::step);
    assertThat(guest.shell("podman ps --all --quiet; podman volume ls --quiet").output()).isEmpty();
  }
}
