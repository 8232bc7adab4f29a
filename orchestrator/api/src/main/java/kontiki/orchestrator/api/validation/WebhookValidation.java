package kontiki.orchestrator.api.validation;

import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates admission webhooks. Stateless. */
final class WebhookValidation {
  private static final List<String> REVIEW_VERSIONS = List.of("v1", "v1beta1");
  private static final String URL_FORMAT_HINT = "; desired format: https://host[/path]";

  private WebhookValidation() {}

  static void webhooks(ValidatedObjectView configuration, @Nullable JsonObject old) {
    List<ValidatedObjectView> webhooks = configuration.children("webhooks");
    webhooks.forEach(WebhookValidation::webhook);
    ValidatedObjectView.checkUnique(webhooks, "name");
  }

  private static void webhook(ValidatedObjectView webhook) {
    String name = webhook.string("name");
    List<String> problems = Names.dnsSubdomain(name);
    if (name.isEmpty()) {
      webhook.required("name", "");
    } else if (!problems.isEmpty()) {
      webhook.invalid("name", String.join(",", problems));
    } else if (name.split("\\.", -1).length < 3) {
      webhook.invalid("name", "should be a domain with at least three segments separated by dots");
    }
    webhook.children("rules").forEach(WebhookValidation::rule);
    webhook.oneOf("failurePolicy", List.of("Fail", "Ignore"));
    webhook.oneOf("matchPolicy", List.of("Equivalent", "Exact"));
    if (webhook.has("sideEffects")) {
      webhook.oneOf("sideEffects", List.of("None", "NoneOnDryRun"));
    } else {
      webhook.required("sideEffects", "must specify one of None, NoneOnDryRun");
    }
    Long timeout = webhook.number("timeoutSeconds");
    if (timeout != null && (timeout < 1 || timeout > 30)) {
      webhook.invalid(
          "timeoutSeconds", timeout, "the timeout value must be between 1 and 30 seconds");
    }
    LabelValidation.selector(webhook, "namespaceSelector");
    LabelValidation.selector(webhook, "objectSelector");
    clientConfig(webhook.child("clientConfig"));
    reviewVersions(webhook, "admissionReviewVersions");
    webhook.oneOf("reinvocationPolicy", List.of("IfNeeded", "Never"));
    webhook
        .errors()
        .addAll(
            MatchConditions.check(
                webhook.fields().objects("matchConditions"), webhook.path("matchConditions")));
  }

  /** Validates a rule that selects the requests for a webhook or an admission policy. */
  static void rule(ValidatedObjectView rule) {
    rule.requireStrings("operations", "");
    FlowSchemaValidation.wildcard(rule, "operations", "operations");
    List<String> known = List.of("*", "CONNECT", "CREATE", "DELETE", "UPDATE");
    List<String> operations = rule.strings("operations");
    for (int i = 0; i < operations.size(); i++) {
      if (!known.contains(operations.get(i))) {
        rule.unsupported("operations[" + i + "]", operations.get(i), known);
      }
    }
    rule.requireStrings("apiGroups", "");
    FlowSchemaValidation.wildcard(rule, "apiGroups", "API groups");
    FlowSchemaValidation.wildcard(rule, "apiVersions", "API versions");
    requireEach(rule, "apiVersions");
    requireEach(rule, "resources");
    resourceWildcards(rule);
    rule.oneOf("scope", List.of("*", "Cluster", "Namespaced"));
  }

  private static void requireEach(ValidatedObjectView rule, String name) {
    rule.requireStrings(name, "");
    List<String> values = rule.strings(name);
    for (int i = 0; i < values.size(); i++) {
      if (values.get(i).isEmpty()) {
        rule.required(name + "[" + i + "]", "");
      }
    }
  }

  /** Reports resources that a wildcard in the same rule already covers. */
  private static void resourceWildcards(ValidatedObjectView rule) {
    List<String> resources = rule.strings("resources");
    Set<String> earlier = new HashSet<>();
    String lastWithoutSubresource = "*";
    for (int i = 0; i < resources.size(); i++) {
      String resource = resources.get(i);
      String[] parts = resource.split("/", 2);
      if (parts.length == 1) {
        lastWithoutSubresource = resource.isEmpty() ? lastWithoutSubresource : resource;
        continue;
      }
      for (String wildcard : List.of(parts[0] + "/*", "*/" + parts[1])) {
        if (earlier.contains(wildcard)) {
          rule.invalid(
              "resources[" + i + "]",
              resource,
              "if '" + wildcard + "' is present, must not specify " + resource);
        }
      }
      earlier.add(resource);
    }
    if (resources.size() > 1 && resources.contains("*/*")) {
      rule.invalid("resources", "if '*/*' is present, must not specify other resources");
    }
    // Like Kubernetes, this accepts a list in which the wildcard comes last.
    if (resources.contains("*") && !lastWithoutSubresource.equals("*")) {
      rule.invalid(
          "resources", "if '*' is present, must not specify other resources without subresources");
    }
  }

  private static void reviewVersions(ValidatedObjectView owner, String name) {
    List<String> versions = owner.strings(name);
    Set<String> seen = new HashSet<>();
    owner.checkEachFormat(
        name,
        version -> seen.add(version) ? Names.dns1035Label(version) : List.of("duplicate version"));
    if (versions.isEmpty()) {
      owner.required(name, "must specify one of v1, v1beta1");
    } else if (versions.stream().noneMatch(REVIEW_VERSIONS::contains)) {
      owner.invalid(name, "must include at least one of v1, v1beta1");
    }
  }

  static void clientConfig(ValidatedObjectView client) {
    if (client.has("url") == client.has("service")) {
      client.required("", "exactly one of url or service is required");
    } else if (client.has("service")) {
      service(client.child("service"));
    } else {
      url(client, client.string("url"));
    }
  }

  private static void url(ValidatedObjectView client, String url) {
    URI parsed;
    try {
      // A URL without a scheme is refused below, whatever characters it has.
      parsed = URI.create(url.matches("[^:%]*") ? "" : url);
    } catch (IllegalArgumentException e) {
      client.required("url", "url must be a valid URL: " + e.getMessage() + URL_FORMAT_HINT);
      return;
    }
    if (!"https".equals(parsed.getScheme())) {
      client.invalid(
          "url",
          Objects.requireNonNullElse(parsed.getScheme(), ""),
          "'https' is the only allowed URL scheme" + URL_FORMAT_HINT);
    }
    if (parsed.getHost() == null) {
      client.invalid("url", "", "host must be specified" + URL_FORMAT_HINT);
    }
    if (parsed.getUserInfo() != null) {
      client.invalid("url", parsed.getUserInfo(), "user information is not permitted in the URL");
    }
    if (parsed.getFragment() != null) {
      client.invalid("url", parsed.getFragment(), "fragments are not permitted in the URL");
    }
    if (parsed.getRawQuery() != null) {
      client.invalid("url", parsed.getRawQuery(), "query parameters are not permitted in the URL");
    }
  }

  private static void service(ValidatedObjectView service) {
    // Kubernetes swaps these two fields in its error paths.
    if (service.string("namespace").isEmpty()) {
      service.required("name", "service namespace is required");
    }
    if (service.string("name").isEmpty()) {
      service.required("namespace", "service name is required");
    }
    servicePort(service);
    String path = service.string("path");
    if (path.isEmpty() || path.equals("/")) {
      return;
    }
    if (!path.startsWith("/")) {
      service.invalid("path", "must start with a '/'");
    }
    String[] segments = path.substring(1).replaceFirst("/$", "").split("/", -1);
    for (int i = 0; i < segments.length; i++) {
      if (segments[i].isEmpty()) {
        service.invalid("path", "segment[" + i + "] may not be empty");
        continue;
      }
      for (String problem : Names.dnsSubdomain(segments[i])) {
        service.invalid("path", "segment[" + i + "]: " + problem);
      }
    }
  }

  static void servicePort(ValidatedObjectView service) {
    for (String problem : Names.portNumber(service.number("port", 1))) {
      service.invalid("port", "port is not valid: " + problem);
    }
  }
}
