package kontiki.integration.controlplane;

import static kontiki.orchestrator.federation.api.FederationNames.memberNamespace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.agent.AgentConfig;
import kontiki.orchestrator.federation.agent.AgentController;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ObjectFields;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kontiki federation} with a hub and three members. Only their nodes are simulated. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FederationTest {
  private FederationFixture federation;
  private FederationCluster hub;

  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void start(@TempDir Path directory) throws IOException, InterruptedException {
    federation = new FederationFixture(directory);
    hub = federation.hub;
    federation.start();
  }

  @AfterAll
  void stop() {
    federation.close();
  }

  private String show(int code, String command) {
    String output = hub.run(code, command);
    System.out.print("$ kontiki federation " + command + "\n" + output);
    return output;
  }

  private Path shop(String image, String... maps) throws IOException {
    return federation.manifests("shop", "clusterSelector: {}", image, List.of(maps));
  }

  @Test
  void badImageStopsAtTheFirstClusterAndIsUndone() throws IOException {
    show(0, "apply -f " + shop("web:1", "settings"));
    assertThat(federation.deployments("shop"))
        .extracting(each -> each.integerAt("status", "availableReplicas"))
        .containsExactly(1L, 2L, 1L);
    assertThat(hub.run(1, "apply -f " + shop("web:1")))
        .contains("delete ConfigMap shop/settings", "--prune");

    Path bad = shop(FederationNode.BAD_IMAGE, "settings");
    assertThat(hub.run(0, "diff -f " + bad))
        .contains("Cluster west:", "\"web:1\" -> \"web:missing\"");
    assertThat(show(1, "apply -f " + bad))
        .contains("stopped: cluster canary", "cannot pull the image");
    assertThat(show(0, "status shop"))
        .containsPattern("canary +first +2 +Failed")
        .containsPattern("east +1 +Waiting");
    assertThat(federation.images("shop"))
        .containsExactly(FederationNode.BAD_IMAGE, "web:1", "web:1");

    show(0, "undo shop");
    assertThat(federation.images("shop")).containsOnly("web:1");
    assertThat(federation.deployments("shop").subList(1, 3))
        .as("the later clusters never changed")
        .extracting(ObjectFields::generation)
        .containsOnly(1L);

    show(0, "apply -f " + shop("web:2", "settings"));
    show(0, "undo shop --to-revision 1");
    assertThat(federation.images("shop")).containsOnly("web:1");
    show(0, "delete shop");
    assertThat(federation.images("shop")).containsOnly("");
  }

  @Test
  void faultsDeleteNothingThatNoUserDeleted() throws IOException, InterruptedException {
    try (FederationChaosRun chaos = new FederationChaosRun(federation, Long.getLong("seed", 1))) {
      chaos.run();
    }
  }

  @Test
  void failoverAddsAStandbyUntilTheLinkIsBack() throws IOException, InterruptedException {
    String placement =
        "clusterSelector: {matchLabels: {site: west}}\n"
            + "  failover: {standbySelector: {matchLabels: {site: east}}, afterSeconds: 8}";
    hub.run(0, "apply -f " + federation.manifests("failover", placement, "web:1", List.of()));
    federation.cut("west");
    federation.awaitOutput("status failover", "failed over to east.*east +1 +Healthy");
    assertThat(federation.images("failover")).containsExactly("", "web:1", "web:1");
    federation.links.heal();
    FederationCluster.await(
        "the standby's removal",
        () -> federation.images("failover").equals(List.of("", "", "web:1")));
    hub.run(0, "delete failover");
  }

  @Test
  void membersReportPodCidrs() throws InterruptedException {
    federation.awaitOutput(
        "clusters", "overlap with west.*east +Ready +v1\\S+ +10.1.0.0/24 +site=east +\n");
    show(0, "clusters");
  }

  @Test
  void invalidManifestStopsTheRollout() throws IOException {
    Path file =
        federation.manifests(
            "invalid", "clusterSelector: {matchLabels: {site: east}}", "web:1", List.of());
    String valid = Files.readString(file);
    Files.writeString(file, valid.replace("matchLabels: {site: east}", "matchLabel: {site: east}"));
    assertThat(hub.run(1, "apply -f " + file)).contains("unknown field");
    Files.writeString(file, valid.replace("replicas: 1", "replica: 1"));
    assertThat(show(1, "apply --timeout 1m -f " + file))
        .contains("stopped: cluster east", "spec.replica");
    hub.run(0, "delete invalid");
  }

  @Test
  void tokenWorksOnceAndRevokesEarlierCredentials() throws IOException {
    FederationCluster west = federation.members.getLast();
    Path replaced = federation.token(west);
    Path token = federation.token(west);
    assertThat(west.run(1, "join " + replaced)).contains("wrong, expired or replaced");
    assertThat(west.run(1, "join " + Files.writeString(replaced, "abcd"))).contains("malformed");
    assertThat(federation.members.getFirst().run(1, "join " + token)).contains("check --context");
    try (ClusterClient old = agentClient(west)) {
      old.list(ApiKind.WORK, memberNamespace("west"), "");
      assertForbidden(old, ApiKind.WORK, "east");
      assertForbidden(old, ApiKind.SECRET, "west");
      west.run(0, "join " + token);
      assertForbidden(old, ApiKind.WORK, "west");
    }
    assertThat(west.run(1, "join " + token)).contains("already used");
  }

  @Test
  void hubJoinsItselfRenewsItsCertificateAndLeaves() throws IOException, InterruptedException {
    hub.run(
        0, "join " + Files.writeString(hub.directory.resolve("token"), hub.run(0, "token self")));
    Optional<AgentConfig> first = AgentConfig.load(hub.client);
    InstantSource later = InstantSource.offset(InstantSource.system(), Duration.ofDays(200));
    try (AgentController agent = new AgentController(hub.config, Duration.ofSeconds(1), later)) {
      agent.sync();
      FederationCluster.await(
          "a new certificate", () -> !AgentConfig.load(hub.client).equals(first));
    }
    try (ClusterClient renewed = agentClient(hub)) {
      renewed.list(ApiKind.WORK, memberNamespace("self"), "");
      hub.run(0, "remove self");
      hub.run(0, "leave");
      assertForbidden(renewed, ApiKind.WORK, "self");
    }
    assertThat(AgentConfig.load(hub.client)).isEmpty();
  }

  private static ClusterClient agentClient(FederationCluster member) {
    return new ClusterClient(AgentConfig.load(member.client).orElseThrow().hubKubeconfig());
  }

  private static void assertForbidden(ClusterClient client, ApiKind kind, String member) {
    assertThatExceptionOfType(ApiException.class)
        .isThrownBy(() -> client.list(kind, memberNamespace(member), ""))
        .matches(ApiException::isForbidden);
  }
}
