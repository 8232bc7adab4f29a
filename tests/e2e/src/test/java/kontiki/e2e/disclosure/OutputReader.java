package kontiki.e2e.disclosure;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DashboardSession;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Result;
import org.assertj.core.api.SoftAssertions;
import tools.jackson.databind.JsonNode;

/**
 * Reads a cluster's outputs as its administrator, who sees at least what any other user does, and
 * asserts that each has its usual content. Not thread-safe.
 */
public final class OutputReader {
  static final JsonNode FILE = Documents.yaml(Documents.resource("disclosure/outputs.yaml"));
  private static final String NODE = "/api/v1/nodes/kn1/proxy/";

  private static final String PLACEHOLDER = "\\$(POD|SECRET)";

  /** Each run of a command starts a JVM, so those for one object get only this many cases. */
  private static final int CASES_PER_COMMAND = 3;

  private final Host host;
  private final Cluster cluster;
  private final SoftAssertions softly;
  private final Map<String, String> outputs = new TreeMap<>();

  public OutputReader(Host host, Cluster cluster, SoftAssertions softly) {
    this.host = host;
    this.cluster = cluster;
    this.softly = softly;
  }

  /** Returns the texts by names of the form {@code SOURCE: DETAIL}. */
  public Map<String, String> outputs() {
    return outputs;
  }

  static List<String> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(one -> one.group(1)).toList();
  }

  /** Reads all objects but Secrets, and the API's other paths. Returns the objects. */
  public List<JsonNode> readApi() {
    List<String> resources =
        cluster
            .kubectl("api-resources --verbs=list -o name")
            .output()
            .lines()
            .filter(name -> !name.equals("secrets"))
            .toList();
    List<JsonNode> objects =
        Documents.json(
                cluster
                    .kubectl("get -A -o json --show-managed-fields", String.join(",", resources))
                    .output())
            .path("items")
            .valueStream()
            .toList();
    Map<String, StringBuilder> byKind = new TreeMap<>();
    for (JsonNode object : objects) {
      byKind
          .computeIfAbsent(object.path("kind").asString(), _ -> new StringBuilder())
          .append(object);
    }
    byKind.forEach((kind, json) -> add("api: " + kind + " objects", json.toString(), "metadata"));
    readPath("api: event archive", "/logsearch/v1/events", "Unhealthy");
    readPath("api: log search", "/logsearch/v1/logs", "printed-plain");
    readPath("api: Pod list of the kubelet", NODE + "pods", "command-plain");
    readPath("api: stats", NODE + "stats/summary", "sub-path-plain");
    for (String path : List.of("flagz", "statusz")) {
      readPath("api: " + path, "/" + path, "apiserver");
    }
    readPath("api: configz", NODE + "configz", "tracing");
    List<String> targets =
        matches(
            "(/metrics/targets/[^\"]*)", cluster.kubectl("get --raw /metrics/targets").output());
    assertThat(targets).anyMatch(path -> path.contains("kubelet"));
    targets.forEach(path -> readPath("metrics: " + path, path, "# TYPE"));
    readPath("metrics: apiserver", "/metrics", "resource=\"secrets\"");
    return objects;
  }

  private void readPath(String name, String path, String proof) {
    add(name, cluster.kubectl("get --raw", path).output(), proof);
  }

  public void readDashboard(List<SecretCase> cases) {
    var dashboard = new DashboardSession(host, 120);
    readAll(
        "dashboard",
        cases,
        cases.size(),
        (route, query) -> dashboard.get(route + "?" + query).toString());
  }

  /** Also writes the support bundle. Some commands report the cluster's problems by exit code. */
  public void readCommands(List<SecretCase> cases) {
    readAll(
        "commands",
        cases,
        CASES_PER_COMMAND,
        (command, arguments) -> {
          Result result = host.kontiki((command + " " + arguments).strip());
          return result.stdout() + result.stderr();
        });
  }

  private void readAll(
      String section,
      List<SecretCase> cases,
      int maxCases,
      BiFunction<String, String, String> read) {
    for (var entry : FILE.path(section).properties()) {
      for (var call : entry.getValue().properties()) {
        String template = call.getKey();
        for (String name : names(template, cases).limit(maxCases).toList()) {
          String arguments = template.replaceAll(PLACEHOLDER, name);
          add(
              section + ": " + entry.getKey() + " " + arguments,
              read.apply(entry.getKey(), arguments),
              call.getValue().asString().replaceAll(PLACEHOLDER, name));
        }
      }
    }
  }

  /** Returns the names that can replace the placeholder in these arguments. */
  private static Stream<String> names(String arguments, List<SecretCase> cases) {
    if (!arguments.contains("$")) {
      return Stream.of("");
    }
    return cases.stream()
        .filter(one ->
            arguments.contains("$POD")
                ? one.hasPod()
                : !one.spec().at("/secret/metadata").has("name"))
        .map(SecretCase::name);
  }

  /** Reads each file at or below a path. Each pattern must occur in one of them. */
  public void readFiles(String source, String path, String... proofs) {
    Map<String, String> files = new TreeMap<>();
    for (String file : host.run("find", path, "-type", "f").output().lines().toList()) {
      byte[] content = Base64.getDecoder().decode(host.run("base64", "-w0", file).output());
      files.putAll(MarkerSearch.unpack(source + ": " + Path.of(file).getFileName(), content));
    }
    outputs.putAll(files);
    for (String proof : proofs) {
      check(source, String.join("\n", files.values()), proof);
    }
  }

  private void add(String name, String text, String proof) {
    outputs.put(name, text);
    check(name, text, proof);
  }

  private void check(String name, String text, String proof) {
    if (!Pattern.compile(proof).matcher(text).find()) {
      softly.fail("%s lacks /%s/: %.500s", name, proof, text.replaceAll("[^ -~]", "?"));
    }
  }
}
