package kontiki.e2e;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.e2e.disclosure.MarkerSearch;
import kontiki.e2e.disclosure.OutputReader;
import kontiki.e2e.disclosure.SecretCase;
import kontiki.e2e.disclosure.SecretFields;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Uses Secrets in every way, also wrongly, and searches all outputs for their values. */
@Tag("long")
class SecretDisclosureTest {
  private static final String TRACING =
      "endpoint: '127.0.0.1:4317', samplingRatePerMillion: 1000000";
  private static final String SCRIPT_FUNCTIONS =
      """
      exec 2>&1
      k() { $KUBECTL "$@"; }
      api() { curl -sSk -H "Authorization: Bearer $1" "https://127.0.0.1:6443$2"; }
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private final SoftAssertions softly = new SoftAssertions();
  private final MarkerSearch search = new MarkerSearch();
  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void noOutputHasTheValueOfASecret() throws IOException {
    String given = System.getenv("SEED");
    long seed = given == null ? new Random().nextInt(1_000_000) : Long.parseLong(given);
    var random = new Random(seed);
    List<SecretCase> cases = SecretCase.generate(random);
    testbed.step("SEED=%d: %d cases".formatted(seed, cases.size()));
    startCluster();

    testbed.step("the Secrets are used");
    // Some messages are in a status only until the next attempt.
    new DetachedCommand(
        host, "statuses", cluster.kubectlCommand("get --raw /api/v1/pods?watch=true"));
    apply(Stream.concat(SecretCase.sharedObjects(), cases.stream().flatMap(SecretCase::objects)));
    cases.forEach(one -> search.add(one.name(), one.marker()));
    assertThat(search.find(cluster.kubectl("get secrets -A -o json").output()))
        .hasSameSizeAs(cases);
    awaitResults(cases);
    addTokenMarker();

    OutputReader reader = readOutputs(cases, random);
    testbed.step("%d outputs are searched".formatted(reader.outputs().size()));
    assertNoLeak(cases, reader.outputs());
    softly.assertAll();
  }

  private void startCluster() {
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    host.write(
        "/etc/audit.yaml",
        "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]}");
    host.write(
        "/etc/tracing.yaml",
        "{apiVersion: apiserver.config.k8s.io/v1, kind: TracingConfiguration, " + TRACING + "}");
    host.run("mkdir", "/var/lib/traces", "/var/lib/audit").succeeds();
    startServers("collector", List.of(), "/var/lib/traces/apiserver");
    host.write(
        "/var/lib/debug",
        "#!/bin/sh\nKONTIKI_LOG=info,kontiki=debug exec " + host.launcher() + " \"$@\"");
    host.run("chmod", "+x", "/var/lib/debug").succeeds();
    cluster.up(
        "/var/lib/debug",
        "--isolated",
        "--gateway",
        "--insecure-registry=127.0.0.1:5000",
        "--apiserver-arg=enable-bootstrap-token-auth=true",
        "--apiserver-arg=tracing-config-file=/etc/tracing.yaml",
        "--apiserver-arg=audit-policy-file=/etc/audit.yaml",
        "--apiserver-arg=audit-log-path=/var/lib/audit/audit.log");

    String plugins = host.run("find", Host.DATA_DIR, "-name", "plugins_registry").output();
    startServers(
        "node-servers",
        List.of("nsenter", "--net", "--target", Cluster.componentPids(host).get("kn1/kubelet")),
        "/var/lib/traces/kubelet",
        plugins + "/quoting.sock");
    String settings = Host.DATA_DIR + "/node-settings/kn1/kubelet.conf.d";
    host.run("mkdir", "-p", settings).succeeds();
    host.write(
        settings + "/tracing.conf",
        "{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, tracing: {%s}}"
            .formatted(TRACING));
    apply(SecretCase.crds());
    cluster.kubectl("wait --for=condition=Established --timeout=120s crd --all").succeeds();
    Poll.within(
        180, () -> cluster.kubectl("get --raw /api/v1/nodes/kn1/proxy/configz").succeeds(":4317"));
  }

  private void startServers(String name, List<String> prefix, String... arguments) {
    String script = LocalCommands.resource("disclosure/servers.mjs").toString();
    List<String> command = LocalCommands.concat(prefix, "node", script);
    new DetachedCommand(host, name, LocalCommands.concat(command, arguments))
        .awaitOutput(60, "listening");
  }

  /** kubectl also copies each Secret into its last-applied annotation. */
  private void apply(Stream<JsonNode> objects) {
    cluster.apply(objects.map(JsonNode::toString).collect(joining("\n")));
  }

  /** Runs the scripts, and waits until each case has had its expected results. */
  private void awaitResults(List<SecretCase> cases) {
    Map<String, String> printed = new HashMap<>();
    String kubectl = "KUBECTL=" + String.join(" ", host.kubectlCommand());
    for (SecretCase one : cases) {
      if (one.spec().has("script")) {
        String script = SCRIPT_FUNCTIONS + one.spec().path("script").asString();
        printed.put(one.name(), host.run("env", kubectl, "bash", "-c", script).stdout());
      }
    }
    softly.check(() ->
        Poll.within(
            240,
            () -> {
              Map<String, String> results = results();
              printed.forEach((name, text) -> results.merge(name, text, String::concat));
              assertThat(cases.stream().flatMap(one -> missingResults(one, results)))
                  .as("expected results")
                  .isEmpty();
            }));
  }

  /** Returns the events and statuses by the name of their object. */
  private Map<String, String> results() {
    Stream<JsonNode> objects =
        Documents.json(cluster.kubectl("get events,gateways,pvc -o json").output())
            .path("items")
            .valueStream();
    String watch = host.read("/var/lib/statuses.out");
    Stream<JsonNode> pods =
        watch
            .substring(0, watch.lastIndexOf('\n') + 1)
            .lines()
            .map(line -> Documents.json(line).path("object"));
    Map<String, String> results = new TreeMap<>();
    Stream.concat(objects, pods)
        .forEach(one -> {
          boolean isEvent = one.has("involvedObject");
          results.merge(
              one.at(isEvent ? "/involvedObject/name" : "/metadata/name").asString(""),
              isEvent
                  ? one.path("reason").asString("") + ": " + one.path("message").asString("")
                  : one.path("status").toString(),
              (first, second) -> first + "\n" + second);
        });
    return results;
  }

  private static Stream<String> missingResults(SecretCase one, Map<String, String> results) {
    String text =
        results.entrySet().stream()
            .filter(entry -> (entry.getKey() + "-").startsWith(one.name() + "-"))
            .map(Map.Entry::getValue)
            .collect(joining("\n"));
    return one.spec()
        .path("expect")
        .valueStream()
        .filter(pattern -> !Pattern.compile(pattern.asString()).matcher(text).find())
        .map(pattern -> "%n%s lacks %s: %.1500s".formatted(one.name(), pattern, text));
  }

  /** Most of a token's header is the ID of the key, which all ServiceAccount tokens share. */
  private void addTokenMarker() {
    String token = cluster.kubectl("create token default").output();
    int middle = token.indexOf('.') / 2;
    search.add("a ServiceAccount token", token.substring(middle - 10, middle + 10));
  }

  private OutputReader readOutputs(List<SecretCase> cases, Random random) {
    List<SecretCase> sample = new ArrayList<>();
    cases.stream()
        .collect(groupingBy(SecretCase::use, TreeMap::new, toList()))
        .forEach((_, values) -> sample.add(values.get(random.nextInt(values.size()))));
    Collections.shuffle(sample, random);
    var reader = new OutputReader(host, cluster, softly);

    testbed.step("the API is read");
    var fields =
        new SecretFields(Documents.json(cluster.kubectl("get --raw /openapi/v2").output()));
    assertThat(fields.unused())
        .contains(
            "io.k8s.api.core.v1.EnvVarSource.secretKeyRef", "io.k8s.api.core.v1.Container.args");
    reader.readApi().forEach(fields::markUsed);
    softly.assertThat(fields.unused()).as("fields that disclosure/cases.yaml lacks").isEmpty();
    testbed.step("the dashboard is read");
    reader.readDashboard(sample);
    testbed.step("the commands run");
    reader.readCommands(sample);
    reader.readFiles("api: Pod watch", "/var/lib/statuses.out", "StartError");
    reader.readFiles("bundle", "/var/lib/bundle.zip", "StartContainer.*redacted", "\tUnhealthy\t");
    reader.readFiles("log", Host.DATA_DIR + "/log", "pod=default/command-plain", " DEBUG ");
    reader.readFiles("audit", "/var/lib/audit", "secrets.*BadRequest");
    reader.readFiles("traces", "/var/lib/traces", "/secrets", "(?i)start_?container");
    return reader;
  }

  private void assertNoLeak(List<SecretCase> cases, Map<String, String> outputs) {
    Map<String, SecretCase> byName = new HashMap<>();
    cases.forEach(one -> byName.put(one.name(), one));
    Set<String> shown = new HashSet<>();
    outputs.forEach((output, text) ->
        search
            .find(text)
            .forEach((owner, context) -> {
              if (byName.containsKey(owner) && byName.get(owner).isShownIn(output)) {
                shown.add(byName.get(owner).use());
              } else {
                softly.fail(
                    "LEAK of %s in %s: %s", owner, output, context.replaceAll("[^ -~]", "?"));
              }
            }));
    softly
        .assertThat(cases.stream().filter(one -> one.spec().has("shownIn")).map(SecretCase::use))
        .as("cases whose value is documented to be shown")
        .hasSameElementsAs(shown);
  }
}
