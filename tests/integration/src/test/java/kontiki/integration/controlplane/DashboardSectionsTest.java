package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.ServedResources;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.orchestrator.dashboard.section.ObjectSections;
import kontiki.orchestrator.dashboard.section.RelatedSections;
import kontiki.orchestrator.dashboard.section.Section;
import kontiki.pki.ca.KeyRequest;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PodKeyRequest;
import kontiki.pki.ca.WorkloadCa;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the pages of all kinds, and the search across them, against a real API server. */
class DashboardSectionsTest extends DashboardChangesFixture {
  private static final Pattern KUBECTL_TIME =
      Pattern.compile("\\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} [+-]\\d{4}");
  private static final Pattern WORD =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\dt[\\d:]{8}|\\d+(\\.\\d+)*|[a-z][a-z0-9]*");

  /** The words of kubectl's sentences and headings, and what it prints for an absent field. */
  private static final Set<String> KUBECTL_WORDS =
      words(
          """
          0 false config map created desired exceeded failed found in is max names no not of on op prefix
          ro running set socket succeeded surge terminates the to total waiting with
          cidr fstype ipblock ips limits openapiv3schema quotas stubpkcs10request
          """);

  private static final Map<String, Target> SAMPLES = new LinkedHashMap<>();

  @BeforeAll
  static void createSamples() throws IOException {
    String csr = KeyRequest.of("shopkeeper", "merchants", List.of("till.example.com")).pem();
    JsonObject samples;
    try (InputStream in =
        DashboardSectionsTest.class.getResourceAsStream("/dashboard/every-kind.yaml")) {
      samples =
          yaml(
              new String(in.readAllBytes(), UTF_8)
                  .replace(
                      "$CA",
                      Json.writeText(Pem.encode(WorkloadCa.generate(Instant.now()).certificate())))
                  .replace("$STUB", PodKeyRequest.generate("ECDSAP256").csr())
                  .replace("$CSR", Base64.getEncoder().encodeToString(csr.getBytes(UTF_8))));
    }
    for (String resource : samples.keys()) {
      JsonObject sample = samples.object(resource).deepCopy();
      JsonObject metadata = sample.ensureObject("metadata");
      metadata.put("name", metadata.string("name", "sample"));
      if (resource.equals("replicasets.apps")) {
        metadata
            .objects("ownerReferences")
            .getFirst()
            .put(
                "uid",
                admin.api().get(SAMPLES.get("deployments.apps").path()).at("metadata", "uid"));
      } else if (resource.equals("widgets.example.com")) {
        await(() ->
            ResourceDiscovery.of(admin.api()).listableResources().stream()
                .anyMatch(one -> one.kind().equals("Widget")));
      }
      Object status = sample.remove("status");
      Target target =
          create(resource, metadata.string("namespace", "sample"), Json.writeText(sample));
      if (status != null) {
        patch(target.path() + "/status", Json.writeText(JsonObject.of("status", status)));
      }
      SAMPLES.put(resource, target);
    }
    SAMPLES.put(
        "componentstatuses",
        new Target(admin.resources().resource("componentstatuses"), "", "scheduler"));
  }

  @Test
  void thereIsASampleOfEveryKind() {
    assertThat(SAMPLES.keySet())
        .containsAll(
            admin.resources().discovery().listableResources().stream()
                .filter(one -> !one.group().equals("metrics.k8s.io"))
                .map(ServedResources::id)
                .toList());
  }

  @Test
  @Tag("long")
  void eachPageHasTheValuesOfKubectlDescribe() throws Exception {
    Map<String, Set<String>> missing = new TreeMap<>();
    for (Target target : SAMPLES.values()) {
      String described =
          new KubectlRunner(
                  KubectlRunner.all().getLast(), kubeconfig, directory, target.namespace())
              .run("describe", target.ref().resource(), target.name())
              .ok()
              .output();
      Set<String> values = values(described);
      assertThat(values).containsAll(words(target.name()));
      JsonObject summary = summary(target);
      for (String shown :
          List.of("ref", "created", "status", "fields", "sections", "owners", "conditions")) {
        values.removeAll(words(text(summary.get(shown))));
      }
      for (String map : List.of("labels", "annotations", "data")) {
        values.removeAll(words(summary.object(map).toString()));
      }
      values.removeAll(words(text(page.get(route("events", target)))));
      values.removeAll(KUBECTL_WORDS);
      if (!values.isEmpty()) {
        missing.put(target.ref().resource(), values);
      }
    }
    assertThat(missing).isEmpty();
  }

  /** Leaves out labels, table headers, explanations, placeholders, ages and one local time. */
  private static Set<String> values(String described) {
    return words(
        KUBECTL_TIME
            .matcher(described.replaceAll("Created on:.*", ""))
            .replaceAll(time ->
                OffsetDateTime.parse(time.group(), DateTimeFormatter.RFC_1123_DATE_TIME)
                    .toInstant()
                    .toString())
            .replaceAll("Default Mode: +420", "0644")
            .replaceAll("(?m)^Warning: .*|^.*\\n *[-=]{4}.*", "")
            .replaceAll("(?m)^ *[A-Z][a-z][\\w -]*:(?=\\s)", "")
            .replaceAll("<[a-z ]+>|\\([A-Za-z]+ [A-Za-z]+ [A-Za-z]+ .*\\)", "")
            .replaceAll("(?m)%\\) +\\d+[ms]\\w*$", ""));
  }

  private static Set<String> words(String text) {
    return WORD.matcher(text.toLowerCase(Locale.ROOT))
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Joins the texts of a response, without the targets of links. */
  private static String text(Object json) {
    Stream<?> parts =
        switch (json) {
          case JsonObject object ->
              object.keys().stream()
                  .filter(key -> !key.equals("link") && !key.equals("health"))
                  .map(key -> text(object.get(key)));
          case JsonArray list -> list.stream().map(DashboardSectionsTest::text);
          case String text -> Stream.of(text);
          case null, default -> Stream.empty();
        };
    return parts
        .map(String::valueOf)
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("|"));
  }

  private static String route(String name, Target target) {
    return history(target).replaceFirst("history", name);
  }

  /** Polls until the page has the sections that are read in the background. */
  private static JsonObject summary(Target target) {
    List<String> titles =
        RelatedSections.read(
                admin, new CtlFetchedObject(target.resource(), admin.api().get(target.path())))
            .stream()
            .map(Section::title)
            .toList();
    await(() ->
        page.get(route("object", target)).objects("sections").stream()
            .map(one -> one.string("title"))
            .toList()
            .containsAll(titles));
    return page.get(route("object", target));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      textBlock =
          """
          pods # Liveness Probe|GET http://:8081/healthz|delay 11s, period 12s, timeout 13s
          pods # COLOR|ConfigMap palette (key=shade)
          pods # /srv/files|data|read-only|subPath=current
          deployments.apps # Pods|Name|Status|Restarts|Node|Age|sample|0/1
          services # 10.9.0.5|8080/TCP|Ready|sample
          ingresses.networking.k8s.io # shop.example.com|/cart|Prefix|sample:80
          networkpolicies.networking.k8s.io # pods with role notin (guest) in all namespaces|8000-8999/TCP
          networkpolicies.networking.k8s.io # Allowed Egress|None, unless
          nodes # memory|640Mi (8%)|900Mi (12%)|7Gi
          persistentvolumeclaims # Used By|Name
          roles.rbac.authorization.k8s.io # (core), apps|pods/log, deployments|web|get, patch
          secrets # password|13 bytes
          widgets.example.com # Parts|Name|Count|wheel|4
          """)
  void showsWhatAnObjectIsFor(String resource, String expected) {
    assertThat(text(summary(SAMPLES.get(resource)).get("sections"))).contains(expected);
  }

  @Test
  void aCustomResourceHasHealthAndLinks() {
    JsonObject widget = summary(SAMPLES.get("widgets.example.com"));
    assertThat(widget.string("health")).isEqualTo("error");
    assertThat(widget.string("status")).isEqualTo("Not ready: NoIssuer");
    assertThat(Json.writeText(widget.get("sections"))).contains("\"resource\":\"secrets\"");
  }

  @Test
  void aLargeObjectIsCutAndItsSecretsAreMasked() {
    String parts = "{a: 1, b: 2},".repeat(1000);
    Target large =
        create(
            "widgets.example.com",
            "default",
            "{metadata: {name: large}, spec: {inner: {kind: Secret, stringData: {a:"
                + " correct-horse}}, parts: ["
                + parts
                + "]}}");
    assertThat(Json.writeText(summary(large)))
        .contains("Not shown: 750 more.")
        .doesNotContain("correct-horse");
  }

  @Test
  void aListItemWithOnlyANameIsShown() {
    Target widget =
        create(
            "widgets.example.com",
            "default",
            "{metadata: {name: uneven}, spec: {parts: [{name: axle}, {sizes: ["
                + "1, ".repeat(100)
                + "]}]}}");
    assertThat(text(summary(widget).get("sections"))).contains("axle");
  }

  @Test
  void noValueOfAnyShapeIsLost() {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed=" + seed);
    Random random = new Random(seed);
    for (int i = 0; i < 500; i++) {
      Set<String> leaves = new TreeSet<>();
      JsonObject object = JsonObject.of("spec", tree(random, 6, leaves));
      List<Section> sections =
          ObjectSections.of(
              new CtlFetchedObject(SAMPLES.get("widgets.example.com").resource(), object),
              admin.resources(),
              List.of());
      assertThat(words(sections.toString())).as("%s", object).containsAll(leaves);
    }
  }

  private static Object tree(Random random, int depth, Set<String> leaves) {
    int shape = depth == 0 ? 0 : random.nextInt(4);
    if (shape == 0) {
      String leaf = "leaf" + leaves.size();
      leaves.add(leaf);
      return leaf;
    }
    List<String> keys =
        new ArrayList<>(
            List.of(
                "name",
                "kind",
                "namespace",
                "key",
                "operator",
                "values",
                "matchLabels",
                "matchExpressions",
                "secretRef",
                "labels",
                ""));
    Collections.shuffle(keys, random);
    JsonObject object = new JsonObject();
    keys.subList(0, random.nextInt(4))
        .forEach(key -> object.put(key, tree(random, depth - 1, leaves)));
    return shape == 1 ? JsonArray.copyOf(object.keys().stream().map(object::get).toList()) : object;
  }

  private static List<String> results(JsonObject response) {
    return response.objects("results").stream()
        .map(one -> one.get("kind") + "/" + one.get("name"))
        .toList();
  }

  @Test
  void searchesAllKinds() {
    assertThat(results(page.get("search?q=5FCD5D8B")))
        .containsExactly("ReplicaSet/sample-5fcd5d8b6f");
    assertThat(results(page.get("search?q=wd/samp"))).containsExactly("Widget/sample");
    JsonObject all = page.get("search?q=sample");
    assertThat(results(all)).hasSize(50).allMatch(one -> one.endsWith("/sample"));
    assertThat(all.integer("total")).isGreaterThan(50);
    assertThat(all.strings("incomplete")).isEmpty();
  }

  @Test
  void saysWhatAUserMayNotRead() throws IOException {
    create(
        "roles.rbac.authorization.k8s.io",
        "sample",
        "{metadata: {name: services}, rules: [{apiGroups: [''], resources: [services], verbs: [get,"
            + " list]}]}");
    create(
        "rolebindings.rbac.authorization.k8s.io",
        "sample",
        "{metadata: {name: services}, roleRef: {kind: Role, name: services}, subjects: [{kind:"
            + " ServiceAccount, name: sample}]}");
    KubeConfig config = kubeconfigOf(SAMPLES.get("serviceaccounts"));
    try (ClusterAccess user = access(config, false);
        DashboardClient own = new DashboardClient(config, false, InstantSource.system())) {
      awaitAccess(user, "{verb: list, resource: services, namespace: sample}");
      JsonObject found = own.get("search?q=sample&namespace=sample");
      // Every service account may list ClusterTrustBundles.
      assertThat(results(found)).containsExactly("ClusterTrustBundle/sample", "Service/sample");
      assertThat(found.strings("forbidden")).contains("Secret", "Node");
      await(() ->
          text(own.get(route("object", SAMPLES.get("services"))))
              .contains("Endpoints|Cannot be read: "));
    }
  }
}
