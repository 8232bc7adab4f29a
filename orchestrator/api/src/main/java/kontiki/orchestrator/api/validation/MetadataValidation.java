package kontiki.orchestrator.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;

/** Validates the ObjectMeta of any kind. Stateless. */
final class MetadataValidation {
  /** Maximum total size of all annotation keys and values, in bytes. */
  private static final int ANNOTATIONS_MAX = 256 * 1024;

  private static final Set<String> STANDARD_FINALIZERS =
      Set.of("kubernetes", "orphan", "foregroundDeletion");

  /** API groups whose finalizer names need no domain, as with custom resources. */
  private static final Set<String> EXTENSION_GROUPS =
      Set.of("apiextensions.k8s.io", "apiregistration.k8s.io", "admissionregistration.k8s.io");

  /** Name validators by resource. Names of other resources must be DNS subdomains. */
  private static final Map<String, Function<String, List<String>>> NAME_VALIDATORS =
      Map.ofEntries(
          Map.entry("namespaces", Names::dnsLabel),
          Map.entry("services", Names::dns1035Label),
          Map.entry("statefulsets.apps", Names::dnsLabel),
          Map.entry("roles.rbac.authorization.k8s.io", Names::pathSegment),
          Map.entry("clusterroles.rbac.authorization.k8s.io", Names::pathSegment),
          Map.entry("rolebindings.rbac.authorization.k8s.io", Names::pathSegment),
          Map.entry("clusterrolebindings.rbac.authorization.k8s.io", Names::pathSegment),
          Map.entry("certificatesigningrequests.certificates.k8s.io", Names::pathSegment),
          Map.entry("apiservices.apiregistration.k8s.io", Names::pathSegment),
          Map.entry("ipaddresses.networking.k8s.io", IpAddresses::problems));

  private MetadataValidation() {}

  static void create(ResourceType type, ValidatedObjectView metadata) {
    Function<String, List<String>> nameValidator =
        NAME_VALIDATORS.getOrDefault(type.groupResource(), Names::dnsSubdomain);
    String prefix = metadata.string("generateName");
    if (!prefix.isEmpty()) {
      metadata.addInvalid("generateName", prefix, nameValidator.apply(maskTrailingDash(prefix)));
    }
    if (metadata.string("name").isEmpty()) {
      metadata.required("name", "name or generateName is required");
    } else {
      metadata.checkFormat("name", nameValidator);
    }
    if (type.namespaced()) {
      metadata.requireFormat("namespace", Names::dnsLabel);
    }
    common(metadata);
    finalizers(type, metadata);
  }

  /** Validates the metadata of a resource that is embedded in a custom resource. */
  static void embedded(ValidatedObjectView metadata) {
    metadata.checkFormat("generateName", prefix -> Names.pathSegment(prefix + "a"));
    metadata.checkFormat("name", Names::pathSegment);
    metadata.checkFormat("namespace", Names::dnsLabel);
    metadata.notNegative("generation");
    common(metadata);
    for (String name : metadata.strings("finalizers")) {
      metadata.addInvalid("finalizers", name, Names.qualifiedName(name));
    }
  }

  /** Masks a trailing dash, which is valid in {@code generateName} because a suffix is appended. */
  private static String maskTrailingDash(String prefix) {
    return prefix.length() > 1 && prefix.endsWith("-")
        ? prefix.substring(0, prefix.length() - 2) + "a"
        : prefix;
  }

  static void update(ResourceType type, ValidatedObjectView metadata, JsonObject old) {
    if (old.get("deletionTimestamp") != null) {
      Set<String> added = new TreeSet<>(metadata.strings("finalizers"));
      old.strings("finalizers").forEach(added::remove);
      if (!added.isEmpty()) {
        String names = added.stream().map(Json::writeText).collect(Collectors.joining(", "));
        metadata.forbidden(
            "finalizers",
            "no new finalizers can be added if the object is being deleted, found new finalizers"
                + " []string{"
                + names
                + "}");
      }
    }
    metadata.checkImmutable("name", old);
    metadata.checkImmutable("namespace", old);
    metadata.checkImmutable("deletionTimestamp", old);
    metadata.checkImmutable("deletionGracePeriodSeconds", old);
    common(metadata);
    finalizers(type, metadata);
  }

  private static void common(ValidatedObjectView metadata) {
    LabelValidation.labels(metadata, "labels");
    annotations(metadata, "annotations");
    owners(metadata);
  }

  static void annotations(ValidatedObjectView metadata, String name) {
    JsonObject annotations = metadata.fields().object(name);
    long size = 0;
    for (int i = 0; annotations != null && i < annotations.size(); i++) {
      String key = annotations.keyAt(i);
      metadata.addInvalid(name, key, Names.qualifiedName(key.toLowerCase(Locale.ROOT)));
      size += key.length();
      size +=
          annotations.valueAt(i) instanceof String text
              ? text.getBytes(StandardCharsets.UTF_8).length
              : 0;
    }
    if (size > ANNOTATIONS_MAX) {
      metadata.tooLarge(name, size, ANNOTATIONS_MAX);
    }
  }

  private static void owners(ValidatedObjectView metadata) {
    String controller = "";
    for (ValidatedObjectView owner : metadata.children("ownerReferences")) {
      for (String key : List.of("apiVersion", "kind", "name", "uid")) {
        if (owner.string(key).isEmpty()) {
          metadata.invalid(
              "ownerReferences." + key,
              "",
              key.equals("apiVersion") ? "version must not be empty" : "must not be empty");
        }
      }
      String name = owner.string("kind") + "/" + owner.string("name");
      if (owner.bool("controller") && !controller.isEmpty()) {
        metadata.invalid(
            "ownerReferences",
            "Only one reference can have Controller set to true. Found \"true\" in references for "
                + controller
                + " and "
                + name);
      } else if (owner.bool("controller")) {
        controller = name;
      }
    }
  }

  private static void finalizers(ResourceType type, ValidatedObjectView metadata) {
    List<String> finalizers = metadata.strings("finalizers");
    boolean requiresDomain = type.builtin() && !EXTENSION_GROUPS.contains(type.group());
    for (int i = 0; i < finalizers.size(); i++) {
      String name = finalizers.get(i);
      metadata.addInvalid("finalizers", name, Names.qualifiedName(name));
      if (requiresDomain && name.indexOf('/') < 0 && !STANDARD_FINALIZERS.contains(name)) {
        metadata.invalid(
            "finalizers[" + i + "]",
            name,
            "name is neither a standard finalizer name nor is it fully qualified");
      }
    }
    if (finalizers.contains("orphan") && finalizers.contains("foregroundDeletion")) {
      metadata.invalid(
          "finalizers",
          new ArrayList<>(finalizers),
          "finalizer orphan and foregroundDeletion cannot be both set");
    }
  }
}
