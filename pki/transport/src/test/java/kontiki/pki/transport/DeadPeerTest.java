package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kontiki.base.process.CommandRunner;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link DeadPeerScenario} in a network namespace, and checks when each connection failed. */
class DeadPeerTest {
  /** What a loaded host may add to a stated time. */
  private static final long SLACK_MILLIS = 4_000;

  private static final List<String> OPENED =
      List.of(
          "http1",
          "http2",
          "grpc",
          "jdk-client",
          "insecure-client",
          "upgraded-idle",
          "upgraded-writing",
          "upgraded-unread");

  @TempDir private Path directory;

  @Test
  void componentKeepsItsConnectionsToPausedPeerAndNoticesDeadOne() throws Exception {
    Map<String, Long> failedAfter = run("component");

    assertThat(failedAfter)
        .containsKeys(OPENED.toArray(String[]::new))
        .containsKeys("member-opened", "member-accepted", "accepted-idle", "accepted-writing")
        .doesNotContainKey("accepted-user")
        .allSatisfy(
            (name, millis) -> assertThat(millis).as(name).isBetween(0L, 5_000 + SLACK_MILLIS));
  }

  @Test
  @Tag("long")
  void connectionsOfUsersSurviveShortOutage() throws Exception {
    Map<String, Long> failedAfter = run("user");

    for (String name :
        List.of("http1", "http2", "jdk-client", "upgraded-writing", "accepted-user")) {
      assertThat(failedAfter.get(name)).as(name).isBetween(15_000L, 30_000 + SLACK_MILLIS);
    }
  }

  /** Returns the milliseconds from the peer's death to each failure; negative if it came first. */
  private Map<String, Long> run(String role) throws Exception {
    assumeTrue(
        ExternalCommand.run(
                    "",
                    "unshare",
                    "--net",
                    "sh",
                    "-c",
                    "nsenter -V && setpriv -V && ip link add type veth")
                .exitCode()
            == 0,
        "needs root, nsenter, setpriv and ip");
    var plan =
        ClusterPlan.of(List.of(), List.of(), List.of(DeadPeerScenario.NEAR, DeadPeerScenario.FAR));
    var _ = PkiDirectory.create(directory.resolve("pki"), plan, InstantSource.system());
    var result =
        CommandRunner.tryRun(
            DeadPeerScenario.inNewNamespace(role, directory.resolve("pki")),
            "",
            Duration.ofMinutes(3));
    System.out.println(result.output());
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return result
        .output()
        .lines()
        .filter(line -> line.startsWith("failed "))
        .map(line -> line.split(" "))
        .collect(Collectors.toMap(words -> words[1], words -> Long.parseLong(words[2])));
  }
}
