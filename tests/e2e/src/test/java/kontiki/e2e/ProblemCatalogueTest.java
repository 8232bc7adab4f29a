package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DashboardSession;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.problems.FailureCatalogue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Runs all cases of the catalogue at once, and checks what ctl and the dashboard report. */
@Tag("long")
class ProblemCatalogueTest {
  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private final FailureCatalogue catalogue = new FailureCatalogue();

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void eachFailureHasOneEntryWithItsCauseAndHealthyWorkloadsHaveNone() {
    Host host = testbed.addHost("alpha");
    Cluster cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes", "2", "--gateway");
    host.kontiki("ctl problems -A").succeeds("^No problems found in the cluster");
    DashboardSession dashboard = new DashboardSession(host, 120);
    createCases(host, cluster);

    long failures = catalogue.cases().values().stream().filter(one -> one.has("cause")).count();
    testbed.step(
        "%d failures and %d healthy workloads"
            .formatted(failures, catalogue.cases().size() - failures));
    Poll.within(
        600,
        () -> {
          JsonNode page = dashboard.get("problems");
          assertCauses(page.path("groups"));
          Result ctl = host.kontiki("ctl problems -A -o json");
          assertThat(ctl.exitCode()).as("%s", ctl).isEqualTo(3);
          JsonNode causes = Documents.json(ctl.stdout()).path("causes");
          assertCauses(causes);
          assertThat(headlines(page.path("groups")))
              .containsExactlyInAnyOrderElementsOf(headlines(causes));
          assertThat(page.path("totalGroups").asLong()).isEqualTo(failures);
          assertThat(page.path("notChecked")).isEmpty();
        });

    testbed.step("the page of an object with a symptom shows the cause");
    String route = "problems?namespace=storage-class&kind=Deployment&name=";
    assertThat(headlines(dashboard.get(route + "app").path("groups")))
        .singleElement()
        .asString()
        .contains("StorageClass fast");
    assertThat(dashboard.get(route + "other").path("groups")).isEmpty();
    assertThat(dashboard.get("problems").findValues("lastChange"))
        .noneMatch(change -> change.path("type").asString("").equals("created"));
    assertThat(host.kontiki("ctl problems -n node-down").stdout())
        .startsWith("node/node-down")
        .contains("1 problem ");
  }

  private void createCases(Host host, Cluster cluster) {
    String spare = cluster.kubectl("get nodes -o jsonpath={.items[1].metadata.name}").output();
    cluster.kubectl("label node", spare, "pool=spare").succeeds();
    cluster.kubectl("taint node", spare, "dedicated=batch:NoSchedule").succeeds();
    cluster.kubectl("cordon", spare).succeeds();
    cluster.apply(catalogue.namespaces());
    cluster.apply(catalogue.manifests("first"));
    cluster.kubectl("wait --for=condition=Established --timeout=120s crd --all").succeeds();
    Poll.within(
        120,
        () -> {
          assertThat(
                  cluster
                      .kubectl("get serviceaccounts -A -o jsonpath={..metadata.namespace}")
                      .output()
                      .split(" ", -1))
              .containsAll(catalogue.cases().keySet());
          cluster
              .kubectl("run p --image=kontiki/kubia --dry-run=server -n admission-policy")
              .fails("team label");
        });
    // Starting pods can take so much CPU that the remaining writes time out.
    cluster.kubectl("cordon -l pool!=spare").succeeds();
    host.run(
            Host.DEFAULT_TIMEOUT,
            catalogue.manifests("objects"),
            cluster.kubectlCommand("create -f -"))
        .succeeds();
    cluster.kubectl("uncordon -l kubernetes.io/os,pool!=spare").succeeds();
    host.run(
            "env",
            "KUBECTL=" + String.join(" ", host.kubectlCommand()),
            "sh",
            "-c",
            catalogue.script())
        .succeeds();
    Poll.within(
        120,
        () ->
            assertThat(
                    cluster.kubectl("get pods -A --field-selector spec.nodeName=").output().lines())
                .as("unscheduled healthy pods")
                .noneMatch(line -> line.startsWith("ok-")));
  }

  private void assertCauses(JsonNode entries) {
    Map<String, List<JsonNode>> byCase =
        entries.valueStream().collect(Collectors.groupingBy(this::failureOf));
    assertSoftly(softly ->
        catalogue
            .cases()
            .forEach((name, expected) -> {
              List<JsonNode> found = byCase.getOrDefault(name, List.of());
              softly
                  .assertThat(found.stream().map(ProblemCatalogueTest::headline))
                  .as(name)
                  .hasSize(expected.has("cause") ? 1 : 0);
              for (JsonNode entry : found) {
                softly
                    .assertThat(headline(entry))
                    .as(name)
                    .containsPattern("^" + expected.path("cause").asString());
                List<String> symptoms =
                    entry
                        .path("symptoms")
                        .valueStream()
                        .map(one -> name(one.path("object")))
                        .toList();
                expected
                    .path("symptoms")
                    .forEach(one -> softly.assertThat(symptoms).as(name).contains(one.asString()));
              }
            }));
  }

  /** An entry for anything healthy fails the test at once, even if it would disappear again. */
  private String failureOf(JsonNode entry) {
    String namespace = entry.at("/owner/namespace").asString();
    List<String> candidates =
        List.of(
            (namespace.isEmpty() ? entry.at("/owner/name").asString() : namespace)
                .split("\\.", -1));
    return candidates.stream()
        .filter(
            name -> catalogue.cases().containsKey(name) && catalogue.cases().get(name).has("cause"))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("an entry for a healthy object: " + entry));
  }

  private static List<String> headlines(JsonNode entries) {
    return entries
        .valueStream()
        .map(one -> headline(one) + " " + one.path("nextStep").asString())
        .toList();
  }

  private static String headline(JsonNode entry) {
    return name(entry.path("owner")) + ": " + entry.path("summary").asString();
  }

  private static String name(JsonNode object) {
    return object.path("kind").asString() + "/" + object.path("name").asString();
  }
}
