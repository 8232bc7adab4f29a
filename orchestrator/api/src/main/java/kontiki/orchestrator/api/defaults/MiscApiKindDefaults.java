package kontiki.orchestrator.api.defaults;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Sets the defaults of Secrets, Namespaces, Nodes, ResourceQuotas, LimitRanges, role bindings, API
 * Priority and Fairness objects and TokenRequests.
 */
final class MiscApiKindDefaults {
  private static final String NAME_LABEL = "kubernetes.io/metadata.name";
  private static final String RBAC = "rbac.authorization.k8s.io";

  private static final List<String> LIMITS =
      List.of("max", "min", "default", "defaultRequest", "maxLimitRequestRatio");

  private MiscApiKindDefaults() {}

  /** Defaults the type, and moves stringData into data, base64-encoded. */
  static void secret(JsonObject secret) {
    FieldDefaulter.setIfEmpty(secret, "type", "Opaque");

    if (secret.remove("stringData") instanceof JsonObject stringData && !stringData.isEmpty()) {
      JsonObject data = secret.ensureObject("data");
      for (String key : stringData.keys()) {
        byte[] bytes = stringData.string(key, "").getBytes(StandardCharsets.UTF_8);
        data.put(key, Base64.getEncoder().encodeToString(bytes));
      }
    }
  }

  static void namespace(JsonObject namespace) {
    JsonObject metadata = namespace.ensureObject("metadata");
    String name = metadata.string("name", "");
    if (!name.isEmpty()) {
      metadata.ensureObject("labels").put(NAME_LABEL, name);
    }
    FieldDefaulter.setIfEmpty(namespace.ensureObject("status"), "phase", "Active");
  }

  static void node(JsonObject node) {
    podCidrs(node.ensureObject("spec"));
    JsonObject status = node.object("status");
    if (status != null) {
      PodDefaults.roundUp(status.object("capacity"));
      PodDefaults.roundUp(status.object("allocatable"));
      FieldDefaulter.copyIfEmpty(status, "allocatable", status.object("capacity"));
      status.objects("images").forEach(image -> FieldDefaulter.clearIfEmpty(image, "names"));
    }
  }

  /** Keeps podCIDR and podCIDRs in sync. If they disagree, the older field podCIDR wins. */
  private static void podCidrs(JsonObject spec) {
    String first = spec.string("podCIDR", "");
    List<String> all = spec.strings("podCIDRs");
    if (first.isEmpty() && !all.isEmpty()) {
      spec.put("podCIDR", all.getFirst());
    } else if (!first.isEmpty() && (all.isEmpty() || !all.getFirst().equals(first))) {
      spec.put("podCIDRs", JsonArray.of(first));
    }
  }

  static void resourceQuota(JsonObject quota) {
    PodDefaults.roundUp(quota.objectAt("spec", "hard"));
    PodDefaults.roundUp(quota.objectAt("status", "hard"));
    PodDefaults.roundUp(quota.objectAt("status", "used"));
  }

  static void limitRange(JsonObject range) {
    for (JsonObject item : range.ensureObject("spec").objects("limits")) {
      if (item.string("type", "").equals("Container")) {
        FieldDefaulter.inherit(item.ensureObject("default"), item.object("max"));
        FieldDefaulter.inherit(item.ensureObject("defaultRequest"), item.object("default"));
        FieldDefaulter.inherit(item.ensureObject("defaultRequest"), item.object("min"));
      }
      for (String amounts : LIMITS) {
        PodDefaults.roundUp(item.object(amounts));
      }
    }
  }

  static void roleBinding(JsonObject binding) {
    FieldDefaulter.setIfEmpty(binding.object("roleRef"), "apiGroup", RBAC);
    for (JsonObject subject : binding.objects("subjects")) {
      String kind = subject.string("kind", "");
      if (kind.equals("User") || kind.equals("Group")) {
        FieldDefaulter.setIfEmpty(subject, "apiGroup", RBAC);
      }
    }
  }

  static void flowSchema(JsonObject schema) {
    FieldDefaulter.setIfZero(schema.ensureObject("spec"), "matchingPrecedence", 1000);
  }

  static void priorityLevel(JsonObject level) {
    JsonObject spec = level.ensureObject("spec");
    JsonObject exempt = spec.object("exempt");
    FieldDefaulter.setIfNull(exempt, "nominalConcurrencyShares", 0);
    FieldDefaulter.setIfNull(exempt, "lendablePercent", 0);
    JsonObject limited = spec.object("limited");
    FieldDefaulter.setIfNull(limited, "nominalConcurrencyShares", 30);
    FieldDefaulter.setIfNull(limited, "lendablePercent", 0);
    JsonObject queuing = spec.objectAt("limited", "limitResponse", "queuing");
    FieldDefaulter.setIfZero(queuing, "handSize", 8);
    FieldDefaulter.setIfZero(queuing, "queues", 64);
    FieldDefaulter.setIfZero(queuing, "queueLengthLimit", 50);
  }

  static void tokenRequest(JsonObject request) {
    FieldDefaulter.setIfNull(request.ensureObject("spec"), "expirationSeconds", 3600);
  }
}
