package kontiki.orchestrator.apiserver.options;

import static kontiki.orchestrator.apiserver.options.ConfigurationFile.compiled;
import static kontiki.orchestrator.apiserver.options.ConfigurationFile.onlyKnows;
import static kontiki.orchestrator.apiserver.options.ConfigurationFile.wrong;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.cel.Expression;
import kontiki.orchestrator.api.cel.IdentityExpressions;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationWebhook;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.Decider;
import kontiki.orchestrator.apiserver.authorization.ReviewAuthorizer.Patience;
import kontiki.orchestrator.apiserver.authorization.ReviewAuthorizer.Settings;
import kontiki.orchestrator.apiserver.outbound.Kubeconfig;

/**
 * Parses an {@code AuthorizationConfiguration} of apiserver.config.k8s.io: the ordered list of
 * authorizers. Unsupported fields are rejected by name.
 */
final class AuthorizationFile {
  static final Duration ALLOWED_COUNTS = Duration.ofMinutes(5);
  static final Duration OTHERS_COUNT = Duration.ofSeconds(30);

  private static final long MOST_SECONDS = 30;
  private static final int MOST_CONDITIONS = 64;

  private AuthorizationFile() {}

  /**
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  static List<Decider> read(byte[] text) {
    JsonObject file = ConfigurationFile.read(text, "AuthorizationConfiguration", "authorizers");
    List<Decider> deciders = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (JsonObject each : file.objects("authorizers")) {
      String at = "authorizers[" + deciders.size() + "]";
      onlyKnows(each, at, "type", "name", "webhook");
      String type = each.string("type", "");
      String name = each.string("name", "");
      boolean webhook = type.equals("Webhook");
      if (name.isEmpty() || !seen.add("name " + name) || !webhook && !seen.add("type " + type)) {
        throw wrong(
            at, "each authorizer must have a unique name, and only type Webhook may be repeated");
      }
      if (webhook != each.has("webhook")) {
        throw wrong(at + ".webhook", "is required for type Webhook and forbidden for other types");
      }
      deciders.add(
          webhook ? webhook(each.ensureObject("webhook"), at + ".webhook") : mode(type, at));
    }
    if (deciders.isEmpty()) {
      throw wrong("authorizers", "at least one is required");
    }
    return deciders;
  }

  /**
   * Parses a reloaded file. As in Kubernetes, only webhooks may be added or removed at runtime, so
   * that RBAC cannot be lost by mistake. AlwaysAllow may also be added.
   *
   * @param first the authorizers at startup
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  static List<Decider> readLater(byte[] text, List<Decider> first) {
    List<Decider> deciders = read(text);
    for (AuthorizationMode mode : AuthorizationMode.values()) {
      boolean mayCome = mode == AuthorizationMode.ALWAYS_ALLOW;
      if (first.contains(mode) ? !deciders.contains(mode) : deciders.contains(mode) && !mayCome) {
        throw wrong(
            "authorizers",
            "only webhooks can be added or removed at runtime: restart the API server");
      }
    }
    return deciders;
  }

  private static AuthorizationMode mode(String type, String at) {
    return switch (type) {
      case "Node" -> AuthorizationMode.NODE;
      case "RBAC" -> AuthorizationMode.RBAC;
      case "AlwaysAllow" -> AuthorizationMode.ALWAYS_ALLOW;
      default ->
          throw wrong(at + ".type", "\"" + type + "\" is not Node, RBAC, AlwaysAllow or Webhook");
    };
  }

  private static AuthorizationWebhook webhook(JsonObject webhook, String at) {
    onlyKnows(
        webhook,
        at,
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
    Duration timeout = duration(webhook, "timeout", at, Duration.ZERO);
    if (timeout.isZero() || timeout.toSeconds() > MOST_SECONDS) {
      throw wrong(at + ".timeout", "is required and must be at most " + MOST_SECONDS + "s");
    }
    List<Expression> conditions = conditions(webhook.objects("matchConditions"), at);
    if (!conditions.isEmpty()) {
      choice(webhook, "matchConditionSubjectAccessReviewVersion", at, "v1");
    }
    String policy = choice(webhook, "failurePolicy", at, "NoOpinion", "Deny");
    return new AuthorizationWebhook(
        new Settings(
            server(webhook.ensureObject("connectionInfo"), at + ".connectionInfo"),
            choice(webhook, "subjectAccessReviewVersion", at, "v1", "v1beta1"),
            conditions,
            policy.equals("Deny"),
            new Patience(
                timeout,
                counts(webhook, "cacheAuthorizedRequests", "authorizedTTL", at, ALLOWED_COUNTS),
                counts(
                    webhook, "cacheUnauthorizedRequests", "unauthorizedTTL", at, OTHERS_COUNT))));
  }

  private static List<Expression> conditions(List<JsonObject> conditions, String at) {
    String where = at + ".matchConditions";
    if (conditions.size() > MOST_CONDITIONS) {
      throw wrong(where, "must have at most " + MOST_CONDITIONS + " items");
    }
    List<Expression> made = new ArrayList<>();
    for (JsonObject each : conditions) {
      onlyKnows(each, where, "expression");
      String text = each.string("expression", "");
      made.add(
          compiled(
              where + "[" + made.size() + "].expression",
              () -> IdentityExpressions.ofRequest(text, "bool")));
    }
    return made;
  }

  private static Kubeconfig server(JsonObject connection, String at) {
    onlyKnows(connection, at, "type", "kubeConfigFile");
    choice(connection, "type", at, "KubeConfigFile");
    String file = connection.string("kubeConfigFile", "");
    return Flags.checked(at + ".kubeConfigFile", file, name -> Kubeconfig.read(Path.of(name)));
  }

  private static String choice(JsonObject object, String key, String at, String... choices) {
    String value = object.string(key, "");
    if (!List.of(choices).contains(value)) {
      throw wrong(at + "." + key, "must be " + String.join(" or ", choices));
    }
    return value;
  }

  private static Duration counts(
      JsonObject webhook, String switchKey, String key, String at, Duration usual) {
    return Boolean.FALSE.equals(webhook.get(switchKey))
        ? Duration.ZERO
        : duration(webhook, key, at, usual);
  }

  private static Duration duration(JsonObject object, String key, String at, Duration usual) {
    String text = object.string(key, "");
    if (text.isEmpty()) {
      return usual;
    }
    Long nanos = GoDuration.parse(text);
    if (nanos == null || nanos < 0) {
      throw wrong(at + "." + key, "\"" + text + "\" is not a duration such as 30s or 5m");
    }
    return Duration.ofNanos(nanos);
  }
}
