package kontiki.orchestrator.api.defaults;

import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Sets the defaults of admission webhooks, admission policies, CRDs and APIServices. */
final class ExtensionDefaults {
  private static final int HTTPS_PORT = 443;

  private ExtensionDefaults() {}

  static void mutating(JsonObject configuration) {
    for (JsonObject webhook : configuration.objects("webhooks")) {
      webhook(webhook);
      FieldDefaulter.setIfNull(webhook, "reinvocationPolicy", "Never");
    }
  }

  static void validating(JsonObject configuration) {
    configuration.objects("webhooks").forEach(ExtensionDefaults::webhook);
  }

  private static void webhook(JsonObject webhook) {
    FieldDefaulter.setIfNull(webhook, "failurePolicy", "Fail");
    FieldDefaulter.setIfNull(webhook, "timeoutSeconds", 10);
    matchDefaults(webhook);
    scopes(webhook.objects("rules"));
    servicePort(webhook.objectAt("clientConfig", "service"));
  }

  private static void matchDefaults(JsonObject matcher) {
    FieldDefaulter.setIfNull(matcher, "matchPolicy", "Equivalent");
    FieldDefaulter.setIfNull(matcher, "namespaceSelector", new JsonObject());
    FieldDefaulter.setIfNull(matcher, "objectSelector", new JsonObject());
  }

  private static void scopes(List<JsonObject> rules) {
    for (JsonObject rule : rules) {
      FieldDefaulter.setIfNull(rule, "scope", "*");
    }
  }

  private static void matchResources(@Nullable JsonObject matcher) {
    if (matcher != null) {
      matchDefaults(matcher);
      scopes(matcher.objects("resourceRules"));
      scopes(matcher.objects("excludeResourceRules"));
    }
  }

  static void policy(JsonObject policy) {
    JsonObject spec = policy.ensureObject("spec");
    FieldDefaulter.setIfNull(spec, "failurePolicy", "Fail");
    matchResources(spec.object("matchConstraints"));
  }

  static void policyBinding(JsonObject binding) {
    matchResources(binding.ensureObject("spec").object("matchResources"));
  }

  private static void servicePort(@Nullable JsonObject service) {
    FieldDefaulter.setIfNull(service, "port", HTTPS_PORT);
  }

  static void crd(JsonObject crd) {
    JsonObject spec = crd.ensureObject("spec");
    JsonObject names = spec.ensureObject("names");
    String kind = names.string("kind", "");
    FieldDefaulter.setIfEmpty(names, "singular", kind.toLowerCase(Locale.ROOT));
    if (!kind.isEmpty()) {
      FieldDefaulter.setIfEmpty(names, "listKind", kind + "List");
    }
    if (spec.object("conversion") == null) {
      spec.put("conversion", JsonObject.of("strategy", "None"));
    }
    JsonObject conversion = spec.ensureObject("conversion");
    JsonObject webhook = conversion.objectOrEmpty("webhook");
    if (webhook.object("clientConfig") == null
        && webhook.strings("conversionReviewVersions").isEmpty()) {
      conversion.remove("webhook");
    }
    servicePort(conversion.objectAt("webhook", "clientConfig", "service"));
  }

  static void apiService(JsonObject apiService) {
    servicePort(apiService.ensureObject("spec").object("service"));
  }
}
