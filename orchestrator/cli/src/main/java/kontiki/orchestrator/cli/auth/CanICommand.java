package kontiki.orchestrator.cli.auth;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.TableFormatter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl auth can-i}: asks the API server's authorizer about the caller. */
@Command(
    name = "can-i",
    description = "Check whether a request is allowed. The exit code is 0 only if it is.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl auth can-i create deployments -n shop",
      "  kontiki ctl auth can-i get pods --subresource log --as alice --as-group developers",
      "  kontiki ctl auth can-i get /metrics",
      "  kontiki ctl auth can-i --list"
    })
final class CanICommand extends AbstractCtlCommand {
  private static final String API_VERSION = "authorization.k8s.io/v1";

  @Parameters(
      arity = "0..*",
      hideParamSyntax = true,
      paramLabel = "VERB (TYPE | TYPE/NAME | /PATH)",
      description = "The request.")
  private List<String> arguments = List.of();

  @Option(
      names = "--subresource",
      paramLabel = "NAME",
      description = "A subresource, such as log or scale.")
  private String subresource = "";

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "Check the request for all namespaces.")
  private boolean allNamespaces;

  @Option(
      names = {"-q", "--quiet"},
      description = "Print nothing.")
  private boolean quiet;

  @Option(names = "--list", description = "List all that is allowed in the namespace.")
  private boolean list;

  @Option(names = "--as", paramLabel = "USER", description = "Impersonate this user.")
  private @Nullable String user;

  @Option(
      names = "--as-group",
      paramLabel = "GROUP",
      description = "With --as: a group of that user.")
  private List<String> groups = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (user == null ? !groups.isEmpty() : user.isBlank()) {
      throw usageError("specify the user to impersonate with --as");
    }
    if (list
        ? !arguments.isEmpty() || quiet || allNamespaces || !subresource.isEmpty()
        : arguments.size() != 2) {
      throw usageError("specify either a verb and a type, such as 'get pods', or only --list");
    }
    try (CtlApiConnection session = cluster.open()) {
      if (list) {
        printRules(
            review(
                session,
                "SelfSubjectRulesReview",
                JsonObject.of("namespace", session.namespace())));
        return 0;
      }
      JsonObject status = review(session, "SelfSubjectAccessReview", attributes(session));
      String denial =
          Stream.of("no", status.string("reason", ""), status.string("evaluationError", ""))
              .filter(text -> !text.isEmpty())
              .collect(Collectors.joining(" - "));
      if (!quiet) {
        out().println(status.bool("allowed") ? "yes" : denial);
      }
      return status.bool("allowed") ? 0 : 1;
    }
  }

  private JsonObject attributes(CtlApiConnection session) {
    JsonObject request = JsonObject.of("verb", arguments.getFirst());
    String target = arguments.getLast();
    if (target.startsWith("/")) {
      if (!subresource.isEmpty()) {
        throw usageError("a path has no --subresource");
      }
      return JsonObject.of("nonResourceAttributes", request.put("path", target));
    }
    String[] parts = target.split("/", 2);
    Optional<ResourceDiscovery.Resource> type =
        session.discovery().find(parts[0].toLowerCase(Locale.ROOT));
    // Roles can also name users and groups, for impersonation.
    if (type.isEmpty() && !List.of("*", "users", "groups").contains(parts[0])) {
      err().println("Warning: the server doesn't have a resource type '" + parts[0] + "'");
    }
    if (!allNamespaces && type.filter(one -> !one.namespaced()).isPresent()) {
      err()
          .println(
              "Warning: resource '"
                  + parts[0]
                  + "' is not namespace scoped; add -A to ignore the namespace's roles");
    }
    request
        .put("namespace", allNamespaces ? "" : session.namespace())
        .put("group", type.map(ResourceDiscovery.Resource::group).orElse(""))
        .put("resource", type.map(ResourceDiscovery.Resource::plural).orElse(parts[0]))
        .put("subresource", subresource)
        .put("name", parts.length > 1 ? parts[1] : "");
    return JsonObject.of("resourceAttributes", request);
  }

  /** Returns the review's status. */
  private JsonObject review(CtlApiConnection session, String kind, JsonObject reviewSpec)
      throws IOException, InterruptedException {
    String path = "/apis/" + API_VERSION + "/" + kind.toLowerCase(Locale.ROOT) + "s";
    JsonObject review = JsonObject.of("apiVersion", API_VERSION, "kind", kind, "spec", reviewSpec);
    JsonObject result =
        user == null
            ? session.send("POST", path, CtlApiConnection.JSON, review)
            : session.postAs(user, groups, path, review);
    return result.objectOrEmpty("status");
  }

  private void printRules(JsonObject status) {
    if (status.bool("incomplete")) {
      err().println("Warning: the list may be incomplete: " + status.string("evaluationError", ""));
    }
    Map<List<String>, Set<String>> verbs = new TreeMap<>(Comparator.comparing(List::toString));
    for (JsonObject rule : status.objects("resourceRules")) {
      for (String group : rule.strings("apiGroups")) {
        for (String resource : rule.strings("resources")) {
          String type =
              group.isEmpty()
                  ? resource
                  : resource.replaceFirst("/|$", Matcher.quoteReplacement("." + group) + "$0");
          verbs
              .computeIfAbsent(
                  List.of(type, "[]", cell(rule.strings("resourceNames"))), _ -> new TreeSet<>())
              .addAll(rule.strings("verbs"));
        }
      }
    }
    for (JsonObject rule : status.objects("nonResourceRules")) {
      for (String url : rule.strings("nonResourceURLs")) {
        verbs
            .computeIfAbsent(List.of("", "[" + url + "]", "[]"), _ -> new TreeSet<>())
            .addAll(rule.strings("verbs"));
      }
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Resources", "Non-Resource URLs", "Resource Names", "Verbs"));
    verbs.forEach(
        (row, allowed) -> rows.add(Stream.concat(row.stream(), Stream.of(cell(allowed))).toList()));
    out().print(new TableFormatter().align(rows));
    out().flush();
  }

  static String cell(Collection<String> values) {
    return "[" + String.join(" ", values) + "]";
  }
}
