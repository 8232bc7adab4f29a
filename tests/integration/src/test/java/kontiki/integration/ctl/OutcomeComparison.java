package kontiki.integration.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.integration.ctl.CommandLineGenerator.Line;
import kontiki.integration.ctl.ComparedCluster.Outcome;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.output.JsonPathTemplate;
import org.jspecify.annotations.Nullable;

/**
 * What ctl and kubectl did with one command line. Ignores the values that differ between two equal
 * clusters: UIDs, resource versions, times, generated names, allocated addresses and ports.
 *
 * @param before the objects of ctl's cluster before the command
 */
record OutcomeComparison(Line line, Map<String, JsonObject> before, Outcome ctl, Outcome kubectl) {
  private static final Pattern VOLATILE =
      Pattern.compile(
          String.join(
              "|",
              "\\p{XDigit}{8}-[\\p{XDigit}-]{27}",
              "(?<=\"resourceVersion\":\")\\d+",
              "\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-][\\d:]+)",
              "(?<=generated-|kube-api-access-)\\w{5}",
              "(Kubectl|Kontiki)Approve|(?<=approved by )(kubectl|kontiki ctl)",
              "10\\.96\\.\\d+\\.\\d+",
              "\\b[3-6]\\d{4}\\b"));
  private static final Pattern CLIENT_WARNING =
      Pattern.compile(
          "log search|forced deletion|Immediate deletion|deleting cluster-scoped|is missing the"
              + " kubectl|previously managed with 'kubectl apply'|currently being deleted|ignoring"
              + " DaemonSet|deleting Pods|have a resource type|not namespace scoped|items with the"
              + " same key|failed to migrate");
  private static final Pattern AGE = Pattern.compile("(?<= )(\\d+[smhdy])+(?=\\s)");

  /** kubectl exits with 1 where ctl exits with 2 for an invalid command line. */
  boolean sameCode() {
    return (ctl.code() == 2 ? 1 : ctl.code()) == kubectl.code();
  }

  boolean sameObjects() {
    return objectDifference().isEmpty() && streams(ctl).equals(streams(kubectl));
  }

  /** For cp, the programs run different commands in the same container. */
  private List<String> streams(Outcome outcome) {
    return outcome.streams().stream()
        .map(request -> line.verb().equals("cp") ? request.replaceFirst("(?s)\\{.*", "") : request)
        .distinct()
        .sorted()
        .toList();
  }

  boolean sameOutput() {
    return output(ctl).equals(output(kubectl));
  }

  boolean sameWarnings() {
    return serverWarnings(ctl).equals(serverWarnings(kubectl));
  }

  private static List<String> serverWarnings(Outcome outcome) {
    return outcome
        .err()
        .lines()
        .filter(text -> text.startsWith("Warning: ") && !CLIENT_WARNING.matcher(text).find())
        .toList();
  }

  boolean ctlChangedNothing() {
    return ctl.objects().equals(before) && ctl.streams().isEmpty();
  }

  /** Returns standard output, with JSON and YAML in one form, and tables without alignment. */
  String output(Outcome outcome) {
    String text = outcome.out();
    if (text.matches("(?s)(\\{\n|apiVersion: ).*")) {
      text = canonicalDocuments(text);
    }
    if (line.verb().matches("logs|drain")) {
      // kubectl reads several logs, and evicts several pods, in a random order.
      text = text.lines().sorted().collect(Collectors.joining("\n"));
    }
    return AGE.matcher(VOLATILE.matcher(text).replaceAll("*"))
        .replaceAll("*")
        .replaceAll(" {2,}", "  ");
  }

  /** Output that has other lines between its documents is compared as text. */
  private static String canonicalDocuments(String text) {
    // kubectl label prints no separator between YAML documents.
    String separated = text.replaceAll("(?<!---)\\napiVersion: ", "\n---$0");
    try {
      return Yaml.parseManifests(separated.getBytes(UTF_8), JsonLimits.TRUSTED).stream()
          .map(document -> canonical(document, true))
          .collect(Collectors.joining("\n"));
    } catch (TreeSyntaxException notOnlyDocuments) {
      return text;
    }
  }

  /** The programs have different field managers, so output shows only whether it has any. */
  static String canonical(@Nullable Object document, boolean isOutput) {
    JsonObject copy = ((JsonObject) document).deepCopy();
    Stream.concat(Stream.of(copy), copy.objects("items").stream())
        .map(object -> object.ensureObject("metadata"))
        .filter(metadata -> metadata.remove("managedFields") != null && isOutput)
        .forEach(metadata -> metadata.put("managedFields", true));
    return VOLATILE.matcher(JsonPathTemplate.join("", JsonArray.of(copy))).replaceAll("*");
  }

  private String objectDifference() {
    List<String> ours = ctl.canonicalObjects();
    List<String> theirs = kubectl.canonicalObjects();
    return ours.equals(theirs) ? "" : "  objects: " + contrast(ours.toString(), theirs.toString());
  }

  /** Shows both texts from shortly before their first difference. */
  private static String contrast(String ours, String theirs) {
    int from = Math.max(0, Arrays.mismatch(ours.toCharArray(), theirs.toCharArray()) - 40);
    return Stream.of(ours, theirs)
        .map(text -> text.substring(from, Math.min(text.length(), from + 140)).replace("\n", "\\n"))
        .collect(Collectors.joining("  <ctl | kubectl>  ", "", "\n"));
  }

  @Override
  public String toString() {
    return line
        + "\n"
        + describe("ctl", ctl)
        + describe("kubectl", kubectl)
        + (sameOutput() ? "" : "  stdout: " + contrast(output(ctl), output(kubectl)))
        + objectDifference();
  }

  private static String describe(String program, Outcome outcome) {
    return "  %s: exit code %d, stderr %s, streams %s%n"
        .formatted(program, outcome.code(), Json.writeText(outcome.err()), outcome.streams());
  }
}
