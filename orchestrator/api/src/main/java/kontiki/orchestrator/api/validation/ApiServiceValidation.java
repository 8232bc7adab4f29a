package kontiki.orchestrator.api.validation;

import java.util.Base64;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates APIServices, which are local or served by an extension API server. Stateless. */
final class ApiServiceValidation {
  private static final int GROUP_PRIORITY_MAX = 20_000;
  private static final int VERSION_PRIORITY_MAX = 1_000;

  private ApiServiceValidation() {}

  static void apiService(ValidatedObjectView api, @Nullable JsonObject old) {
    ValidatedObjectView spec = api.child("spec");
    String version = spec.string("version");
    String expected = version + "." + spec.string("group");
    List<String> mismatch =
        List.of("must be `spec.version+\".\"+spec.group`: " + Json.writeText(expected));
    for (String field : List.of("generateName", "name")) {
      api.child("metadata")
          .checkFormat(field, name -> name.equals(expected) ? List.of() : mismatch);
    }
    if (!version.equals("v1")) {
      spec.requireNonEmpty("group", "only v1 may have an empty group and it better be legacy kube");
    }
    spec.checkFormat("group", Names::dnsSubdomain);
    spec.addInvalid("version", version, Names.dns1035Label(version));
    priority(spec, "groupPriorityMinimum", GROUP_PRIORITY_MAX);
    priority(spec, "versionPriority", VERSION_PRIORITY_MAX);
    boolean skipTlsVerify = spec.bool("insecureSkipTLSVerify");
    int bundleBytes = Base64.getDecoder().decode(spec.string("caBundle")).length;
    if (spec.has("service")) {
      spec.child("service").requireNonEmpty("namespace");
      spec.child("service").requireNonEmpty("name");
      WebhookValidation.servicePort(spec.child("service"));
      if (bundleBytes > 0 && skipTlsVerify) {
        spec.invalid("insecureSkipTLSVerify", "may not be true if caBundle is present");
      }
      return;
    }
    if (bundleBytes > 0) {
      spec.invalid("caBundle", bundleBytes + " bytes", "local APIServices may not have a caBundle");
    }
    if (skipTlsVerify) {
      spec.invalid("insecureSkipTLSVerify", "local APIServices may not have insecureSkipTLSVerify");
    }
  }

  private static void priority(ValidatedObjectView spec, String name, int max) {
    long priority = spec.number(name, 0);
    if (priority <= 0 || priority > max) {
      spec.invalid(name, priority, "must be positive and less than " + max);
    }
  }

  static void status(ValidatedObjectView api, @Nullable JsonObject old) {
    for (ValidatedObjectView condition : api.child("status").children("conditions")) {
      condition.requireSupported("status", List.of("True", "False", "Unknown"));
    }
  }
}
