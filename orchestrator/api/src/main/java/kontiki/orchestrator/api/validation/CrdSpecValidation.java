package kontiki.orchestrator.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates the group, names, scope, versions and conversion settings of a CRD. Error paths are
 * those of Kubernetes' internal type, such as {@code spec.conversion.webhookClientConfig}.
 * Stateless.
 */
final class CrdSpecValidation {
  private static final int MAX_WARNING_BYTES = 256;
  private static final Pattern UNPRINTABLE = Pattern.compile("[^\\p{L}\\p{M}\\p{N}\\p{P}\\p{S} ]");

  private CrdSpecValidation() {}

  static void crd(ValidatedObjectView crd, @Nullable JsonObject old) {
    ValidatedObjectView spec = crd.child("spec");
    ValidatedObjectView names = spec.child("names");
    String group = spec.string("group");
    for (String key : old == null ? List.of("generateName", "name") : List.<String>of()) {
      String name = crd.child("metadata").string(key);
      if (!name.isEmpty() && !name.equals(names.string("plural") + "." + group)) {
        crd.invalid("metadata." + key, name, "must be spec.names.plural+\".\"+spec.group");
      }
    }
    spec.requireFormat("group", Names::dnsSubdomain);
    if (Names.dnsSubdomain(group).isEmpty() && !group.contains(".")) {
      spec.invalid("group", group, "should be a domain with at least one dot");
    }
    spec.requireOneOf("scope", List.of("Cluster", "Namespaced"));
    versions(spec);
    names(names);
    spec.ifSet("conversion", CrdSpecValidation::conversion);
    if (old != null) {
      JsonObject before = old.objectOrEmpty("spec");
      if (isEstablished(old)) {
        spec.checkImmutable("scope", before);
        names.checkImmutable("kind", before.objectOrEmpty("names"));
      }
      spec.checkImmutable("group", before);
      names.checkImmutable("plural", before.objectOrEmpty("names"));
    }
  }

  private static boolean isEstablished(JsonObject crd) {
    return crd.objectOrEmpty("status").objects("conditions").stream()
        .anyMatch(
            each -> "Established".equals(each.get("type")) && "True".equals(each.get("status")));
  }

  private static void names(ValidatedObjectView names) {
    names.requireFormat("plural", CrdSpecValidation::label);
    names.requireFormat("singular", CrdSpecValidation::label);
    names.requireFormat("kind", CrdSpecValidation::kind);
    names.requireFormat("listKind", CrdSpecValidation::kind);
    names.checkEachFormat("shortNames", CrdSpecValidation::label);
    if (!names.string("kind").isEmpty() && names.string("kind").equals(names.string("listKind"))) {
      names.invalid("listKind", "kind and listKind may not be the same");
    }
    names.checkEachFormat("categories", CrdSpecValidation::label);
  }

  private static List<String> label(String name) {
    List<String> problems = Names.dns1035Label(name);
    return problems.isEmpty() ? problems : List.of(String.join(",", problems));
  }

  private static List<String> kind(String name) {
    return label(name.toLowerCase(Locale.ROOT)).stream()
        .map(problem -> "may have mixed case, but should otherwise match: " + problem)
        .toList();
  }

  private static void versions(ValidatedObjectView spec) {
    List<ValidatedObjectView> versions = spec.children("versions");
    for (ValidatedObjectView version : versions) {
      if (!version.child("schema").has("openAPIV3Schema")) {
        version.required("schema.openAPIV3Schema", "");
      }
      version.addInvalid("name", version.string("name"), label(version.string("name")));
      if (version.has("deprecationWarning")) {
        deprecationWarning(version, version.string("deprecationWarning"));
      }
    }
    if (versions.stream().map(version -> version.string("name")).distinct().count()
        < versions.size()) {
      spec.invalid("versions", FieldError.OMITTED, "must contain unique version names");
    }
    if (versions.stream().filter(version -> version.bool("storage")).count() != 1) {
      spec.invalid(
          "versions",
          FieldError.OMITTED,
          "must have exactly one version marked as storage version");
    }
    String first = versions.isEmpty() ? "" : versions.getFirst().string("name");
    if (!first.isEmpty()) {
      spec.addInvalid("version", first, label(first));
    }
  }

  private static void deprecationWarning(ValidatedObjectView version, String text) {
    String key = "deprecationWarning";
    if (!version.bool("deprecated")) {
      version.invalid(key, "can only be set for deprecated versions");
    } else if (text.isEmpty()) {
      version.invalid(key, "must not be an empty string");
    } else if (text.getBytes(StandardCharsets.UTF_8).length > MAX_WARNING_BYTES) {
      version.invalid(key, "must be <= " + MAX_WARNING_BYTES + " characters long");
    } else if (UNPRINTABLE.matcher(text).find()) {
      version.invalid(key, "must only contain printable UTF-8 characters");
    }
  }

  private static void conversion(ValidatedObjectView conversion) {
    conversion.requireOneOf("strategy", List.of("None", "Webhook"));
    ValidatedObjectView webhook = conversion.child("webhook", "");
    String reviewKey = "conversionReviewVersions";
    if (!conversion.string("strategy").equals("Webhook")) {
      String detail = "should not be set when strategy is not set to Webhook";
      if (webhook.has("clientConfig")) {
        webhook.forbidden("webhookClientConfig", detail);
      }
      if (!webhook.strings(reviewKey).isEmpty()) {
        webhook.forbidden(reviewKey, detail);
      }
      return;
    }
    if (webhook.has("clientConfig")) {
      WebhookValidation.clientConfig(webhook.child("clientConfig", "webhookClientConfig"));
    } else {
      webhook.required("webhookClientConfig", "required when strategy is set to Webhook");
    }
    reviewVersions(webhook, reviewKey);
  }

  private static void reviewVersions(ValidatedObjectView webhook, String key) {
    List<String> versions = webhook.strings(key);
    webhook.requireStrings(key, "");
    webhook.checkEachFormat(key, Names::dns1035Label);
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < versions.size(); i++) {
      if (!seen.add(versions.get(i))) {
        webhook.invalid(key + "[" + i + "]", versions.get(i), "duplicate version");
      }
    }
    if (!seen.isEmpty() && !seen.contains("v1") && !seen.contains("v1beta1")) {
      webhook.invalid(key, "must include at least one of v1, v1beta1");
    }
  }
}
