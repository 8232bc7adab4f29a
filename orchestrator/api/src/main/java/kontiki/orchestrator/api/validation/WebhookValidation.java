package kontiki.orchestrator.api.validation;

import java.net.URI;
import java.util.List;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates admission webhooks, CRD conversion webhooks and APIServices. Stateless. */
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
    if (webhook.requireNonEmpty("name") && name.split("\\.", -1).length < 3) {
      webhook.invalid(
          "name", name, "should be a domain with at least three segments separated by dots");
    } else {
      webhook.checkFormat("name", Names::dnsSubdomain);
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
    for (String name : List.of("operations", "apiGroups", "apiVersions", "resources")) {
      List<String> values = rule.strings(name);
      if (values.isEmpty()) {
        rule.required(name, "");
      } else if (values.size() > 1 && values.contains("*") && !name.equals("resources")) {
        rule.invalid(
            name,
            "if '*' is present, must not specify other "
                + (name.equals("operations") ? "operations" : "API groups or versions"));
      }
    }
    List<String> known = List.of("*", "CONNECT", "CREATE", "DELETE", "UPDATE");
    List<String> operations = rule.strings("operations");
    for (int i = 0; i < operations.size(); i++) {
      if (!known.contains(operations.get(i))) {
        rule.unsupported("operations[" + i + "]", operations.get(i), known);
      }
    }
    rule.oneOf("scope", List.of("*", "Cluster", "Namespaced"));
  }

  private static void reviewVersions(ValidatedObjectView owner, String name) {
    List<String> versions = owner.strings(name);
    if (versions.isEmpty()) {
      owner.required(name, "must specify one of v1, v1beta1");
    } else if (versions.stream().noneMatch(REVIEW_VERSIONS::contains)) {
      owner.invalid(name, "must include at least one of v1, v1beta1");
    }
  }

  private static void clientConfig(ValidatedObjectView client) {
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
      parsed = URI.create(url);
    } catch (IllegalArgumentException e) {
      client.required("url", "url must be a valid URL: " + e.getMessage() + URL_FORMAT_HINT);
      return;
    }
    if (!"https".equals(parsed.getScheme())) {
      client.invalid(
          "url", parsed.getScheme(), "'https' is the only allowed URL scheme" + URL_FORMAT_HINT);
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

  /** Validates an APIService, which may be local or served by an extension API server. */
  static void apiService(ValidatedObjectView api, @Nullable JsonObject old) {
    ValidatedObjectView spec = api.child("spec");
    String expected = spec.string("version") + "." + spec.string("group");
    String name = api.child("metadata").string("name");
    if (!name.equals(expected)) {
      api.invalid("metadata.name", name, "must be `spec.version+\".\"+spec.group`: " + expected);
    }
    for (String priority : List.of("groupPriorityMinimum", "versionPriority")) {
      if (spec.number(priority, 0) <= 0) {
        spec.invalid(priority, spec.number(priority, 0), "must be greater than 0");
      }
    }
    boolean skipTlsVerify = spec.bool("insecureSkipTLSVerify");
    boolean bundle = !spec.string("caBundle").isEmpty();
    if (spec.has("service")) {
      service(spec.child("service"));
    } else if (bundle || skipTlsVerify) {
      spec.forbidden(
          "service", "local APIServices need neither caBundle nor insecureSkipTLSVerify");
    }
    if (bundle && skipTlsVerify) {
      spec.invalid("insecureSkipTLSVerify", true, "may not be true if caBundle is present");
    }
  }

  /** Validates a Service reference. */
  private static void service(ValidatedObjectView service) {
    for (String name : List.of("name", "namespace")) {
      if (service.string(name).isEmpty()) {
        service.required(name, "service " + name + " is required");
      }
    }
    long port = service.number("port", 1);
    for (String problem : Names.portNumber(port)) {
      service.invalid("port", port, "port is not valid: " + problem);
    }
    String path = service.fields().string("path", "/");
    if (!path.startsWith("/") || path.contains("//") || path.contains("?")) {
      service.invalid("path", path, "must start with a '/' and consist of plain segments");
    }
  }

  /** Validates the conversion settings of a CRD. */
  static void conversion(ValidatedObjectView conversion) {
    conversion.oneOf("strategy", List.of("None", "Webhook"));
    ValidatedObjectView webhook = conversion.child("webhook");
    if (!conversion.string("strategy").equals("Webhook")) {
      conversion.forbidIfSet("webhook", "should not be set when strategy is not set to Webhook");
    } else if (!webhook.has("clientConfig")) {
      webhook.required("clientConfig", "required when strategy is set to Webhook");
    } else {
      clientConfig(webhook.child("clientConfig"));
      reviewVersions(webhook, "conversionReviewVersions");
    }
  }
}
