package kontiki.orchestrator.compose.translate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.translate.NetworkLinks.Member;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.junit.jupiter.api.Test;

class NetworkLinksTest {
  private final List<String> warnings = new ArrayList<>();

  private static Member member(String project, String service, String network, boolean external) {
    JsonObject attachment = JsonObject.of("external", external, "names", List.of(service));
    return new Member(
        project,
        JsonObject.of("name", project),
        JsonObject.of(service, JsonObject.of(network, attachment)));
  }

  private List<ProjectObject> plan(Set<String> existing, List<Member> members) {
    return NetworkLinks.plan(
        members,
        "cluster.local",
        existing,
        (project, warning) -> warnings.add(project + ": " + warning));
  }

  private static List<String> names(List<ProjectObject> links, String namespace) {
    return links.stream()
        .filter(link -> link.kind() == ObjectKind.SERVICE && link.namespace().equals(namespace))
        .map(link -> link.name() + "=" + link.peer())
        .toList();
  }

  @Test
  void anOlderProjectCannotTakeANameThatIsInUse() {
    Member proxy = member("proxy", "nginx", "web", false);
    Member blog = member("blog", "app", "web", true);
    Set<String> existing =
        plan(Set.of(), List.of(proxy, blog)).stream()
            .map(NetworkLinks::identity)
            .collect(Collectors.toSet());
    Member older = member("older", "app", "web", true);
    List<ProjectObject> links = plan(existing, List.of(older, proxy, blog));
    assertThat(names(links, "proxy")).containsExactly("app=blog");
    assertThat(names(links, "blog")).containsExactly("nginx=proxy");
    assertThat(warnings).singleElement().asString().startsWith("older: ").contains("app.older.svc");
    assertThat(names(plan(existing, List.of(older, proxy)), "proxy")).containsExactly("app=older");
  }

  @Test
  void aPeerSharesNoNameWithADot() {
    Member db = member("db", "api-example", "web", true);
    db.services()
        .objectOrEmpty("api-example", "web")
        .put("aliases", List.of("api.example", "api_example", "other_name"));
    assertThat(plan(Set.of(), List.of(db, member("app", "app", "web", true))))
        .map(link -> link.text("metadata", "annotations", ComposeMetadata.ALIASES))
        .containsOnly("", "api_example");
  }

  @Test
  void onlyAnIsolatedServiceGetsAnEgressRule() {
    Member db = member("db", "db", "back", false);
    db.services().objectOrEmpty("db", "back").put("isolated", true);
    assertThat(plan(Set.of(), List.of(db, member("app", "app", "back", true))))
        .filteredOn(
            link -> link.json().objectOrEmpty("spec").strings("policyTypes").contains("Egress"))
        .extracting(ProjectObject::namespace)
        .containsExactly("db");
  }

  @Test
  void limitsTheProjectsOfANetwork() {
    List<Member> members =
        IntStream.rangeClosed(0, NetworkLinks.MAX_PROJECTS)
            .mapToObj(i -> member("p" + i, "s" + i, "web", true))
            .toList();
    assertThat(plan(Set.of(), members))
        .noneMatch(link -> link.peer().equals("p50") || link.namespace().equals("p50"));
    assertThat(warnings).singleElement().asString().startsWith("p50: ");
  }

  @Test
  void connectsExactlyTheProjectsThatShareAnExternalNetwork() {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    for (int round = 0; round < 200; round++) {
      int[] networks = random.ints(5, 0, 3).toArray();
      int[] external = random.ints(5, 0, 2).toArray();
      List<Member> members = new ArrayList<>();
      List<String> expected = new ArrayList<>();
      for (int host = 0; host < 5; host++) {
        members.add(
            member("p" + host, "s" + random.nextInt(3), "n" + networks[host], external[host] == 1));
        for (int peer = 0; peer < 5; peer++) {
          if (host != peer
              && networks[host] == networks[peer]
              && external[host] + external[peer] > 0) {
            expected.add("p" + host + " p" + peer);
          }
        }
      }
      List<String> allowed = new ArrayList<>();
      for (ProjectObject link : plan(Set.of(), members)) {
        assertThat(expected).contains(link.namespace() + " " + link.peer());
        link.objects("spec", "ingress").stream()
            .flatMap(rule -> rule.objects("from").stream())
            .forEach(from ->
                allowed.add(
                    link.namespace()
                        + " "
                        + from.stringAt(
                            "namespaceSelector", "matchLabels", "kubernetes.io/metadata.name")));
      }
      assertThat(allowed).containsExactlyInAnyOrderElementsOf(expected);
    }
  }
}
