package kontiki.orchestrator.apiserver.options;

import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.compileAt;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.invalidField;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.items;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.rejectUnknownFields;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.api.cel.Expression;
import kontiki.orchestrator.api.cel.IdentityExpressions;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationWebhook;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizerConfig;
import kontiki.orchestrator.apiserver.authorization.WebhookAuthorizer.Settings;
import kontiki.orchestrator.apiserver.authorization.WebhookAuthorizer.Timeouts;
import kontiki.orchestrator.apiserver.outbound.WebhookKubeconfig;

/**
 * Parses an {@code AuthorizationConfiguration} of apiserver.config.k8s.io: the ordered list of
 * authorizers. Unsupported fields are rejected by name.
 */
final class AuthorizationConfigFile {
  static final Duration DEFAULT_AUTHORIZED_TTL = Duration.ofMinutes(5);
  static final Duration DEFAULT_UNAUTHORIZED_TTL = Duration.ofSeconds(30);

  private static final long MAX_TIMEOUT_SECONDS = 30;
  private static final int MAX_CONDITIONS = 64;

  private AuthorizationConfigFile() {}

  /**
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  static List<AuthorizerConfig> read(byte[] text) {
    JsonObject file = ApiServerConfigParser.read(text, "AuthorizationConfiguration", "authorizers");
    List<AuthorizerConfig> authorizers = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (JsonObject each : items(file, "authorizers", JsonObject.class)) {
      String path = "authorizers[" + authorizers.size() + "]";
      rejectUnknownFields(each, path, "type", "name", "webhook");
      String type = each.string("type", "");
      String name = each.string("name", "");
      boolean webhook = type.equals("Webhook");
      if (name.isEmpty() || !seen.add("name " + name) || !webhook && !seen.add("type " + type)) {
        throw invalidField(
            path, "each authorizer must have a unique name, and only type Webhook may be repeated");
      }
      if (webhook != each.has("webhook")) {
        throw invalidField(
            path + ".webhook", "is required for type Webhook and forbidden for other types");
      }
      authorizers.add(
          webhook ? webhook(each.ensureObject("webhook"), path + ".webhook") : mode(type, path));
    }
    if (authorizers.isEmpty()) {
      throw invalidField("authorizers", "at least one is required");
    }
    return authorizers;
  }

  /**
   * Parses a reloaded file. As in Kubernetes, only webhooks may be added or removed at runtime, so
   * that RBAC cannot be lost by mistake. AlwaysAllow may also be added.
   *
   * @param initial the authorizers at startup
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  static List<AuthorizerConfig> reload(byte[] text, List<AuthorizerConfig> initial) {
    List<AuthorizerConfig> authorizers = read(text);
    for (AuthorizationMode mode : AuthorizationMode.values()) {
      boolean mayBeAdded = mode == AuthorizationMode.ALWAYS_ALLOW;
      if (initial.contains(mode)
          ? !authorizers.contains(mode)
          : authorizers.contains(mode) && !mayBeAdded) {
        throw invalidField(
            "authorizers",
            "only webhooks can be added or removed at runtime: restart the API server");
      }
    }
    return authorizers;
  }

  private static AuthorizationMode mode(String type, String path) {
    return switch (type) {
      case "Node" -> AuthorizationMode.NODE;
      case "RBAC" -> AuthorizationMode.RBAC;
      case "AlwaysAllow" -> AuthorizationMode.ALWAYS_ALLOW;
      default ->
          throw invalidField(
              path + ".type", "\"" + type + "\" is not Node, RBAC, AlwaysAllow or Webhook");
    };
  }

  private static AuthorizationWebhook webhook(JsonObject webhook, String path) {
    rejectUnknownFields(
        webhook,
        path,
        "authorizedTTL",
        "cacheAuthorizedRequests",
        "unauthorizedTTL",
        "cacheUnauthorizedRequests",
        "timeout",
        "subjectAccessReviewVersion",
        "matchConditionSubjectAccessReviewVersion",
        "failurePolicy",
        "connectionInfo",
        "matchConditions");
    Duration timeout = duration(webhook, "timeout", path, Duration.ZERO);
    if (timeout.isZero() || timeout.toSeconds() > MAX_TIMEOUT_SECONDS) {
      throw invalidField(
          path + ".timeout", "is required and must be at most " + MAX_TIMEOUT_SECONDS + "s");
    }
    List<Expression> conditions =
        conditions(items(webhook, "matchConditions", JsonObject.class), path);
    if (!conditions.isEmpty()) {
      choice(webhook, "matchConditionSubjectAccessReviewVersion", path, "v1");
    }
    String policy = choice(webhook, "failurePolicy", path, "NoOpinion", "Deny");
    return new AuthorizationWebhook(
        new Settings(
            server(webhook.ensureObject("connectionInfo"), path + ".connectionInfo"),
            choice(webhook, "subjectAccessReviewVersion", path, "v1", "v1beta1"),
            conditions,
            policy.equals("Deny"),
            new Timeouts(
                timeout,
                cacheTtl(
                    webhook,
                    "cacheAuthorizedRequests",
                    "authorizedTTL",
                    path,
                    DEFAULT_AUTHORIZED_TTL),
                cacheTtl(
                    webhook,
                    "cacheUnauthorizedRequests",
                    "unauthorizedTTL",
                    path,
                    DEFAULT_UNAUTHORIZED_TTL))));
  }

  private static List<Expression> conditions(List<JsonObject> conditions, String path) {
    String fieldPath = path + ".matchConditions";
    if (conditions.size() > MAX_CONDITIONS) {
      throw invalidField(fieldPath, "must have at most " + MAX_CONDITIONS + " items");
    }
    List<Expression> expressions = new ArrayList<>();
    for (JsonObject each : conditions) {
      rejectUnknownFields(each, fieldPath, "expression");
      String text = each.string("expression", "");
      expressions.add(
          compileAt(
              fieldPath + "[" + expressions.size() + "].expression",
              () -> IdentityExpressions.ofRequest(text, "bool")));
    }
    return expressions;
  }

  private static WebhookKubeconfig server(JsonObject connection, String path) {
    rejectUnknownFields(connection, path, "type", "kubeConfigFile");
    choice(connection, "type", path, "KubeConfigFile");
    String file = connection.string("kubeConfigFile", "");
    return ApiServerFlagParser.parseOrFail(
        path + ".kubeConfigFile", file, name -> WebhookKubeconfig.read(Path.of(name)));
  }

  private static String choice(JsonObject object, String key, String path, String... choices) {
    String value = object.string(key, "");
    if (!List.of(choices).contains(value)) {
      throw invalidField(path + "." + key, "must be " + String.join(" or ", choices));
    }
    return value;
  }

  private static Duration cacheTtl(
      JsonObject webhook, String switchKey, String key, String path, Duration defaultValue) {
    return Boolean.FALSE.equals(webhook.get(switchKey))
        ? Duration.ZERO
        : duration(webhook, key, path, defaultValue);
  }

  private static Duration duration(
      JsonObject object, String key, String path, Duration defaultValue) {
    String text = object.string(key, "");
    return text.isEmpty() ? defaultValue : GoDurationParser.parseUnsigned(path + "." + key, text);
  }
}
