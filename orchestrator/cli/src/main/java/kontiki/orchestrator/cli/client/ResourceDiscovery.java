package kontiki.orchestrator.cli.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import kontiki.base.cli.UsageErrorFormatter;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiRequest;

/**
 * The resources that the API server serves, read from aggregated discovery (KEP-3352). They are
 * kept in the server's order, with the preferred version of each group first.
 */
public final class ResourceDiscovery {
  private static final String AGGREGATED =
      "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

  public static final Resource PODS = builtIn("", "Pod");
  public static final Resource SERVICES = builtIn("", "Service");
  public static final Resource CONFIG_MAPS = builtIn("", "ConfigMap");
  public static final Resource SECRETS = builtIn("", "Secret");
  public static final Resource NAMESPACES = builtIn("", "Namespace");
  public static final Resource SERVICE_ACCOUNTS = builtIn("", "ServiceAccount");
  public static final Resource EVENTS = builtIn("", "Event");
  public static final Resource NODES = builtIn("", "Node");
  public static final Resource RESOURCE_QUOTAS = builtIn("", "ResourceQuota");
  public static final Resource ROLE_BINDINGS = builtIn("rbac.authorization.k8s.io", "RoleBinding");
  public static final Resource CLUSTER_ROLE_BINDINGS =
      builtIn("rbac.authorization.k8s.io", "ClusterRoleBinding");
  public static final Resource CSRS = builtIn("certificates.k8s.io", "CertificateSigningRequest");
  public static final Resource DEPLOYMENTS = builtIn("apps", "Deployment");

  /**
   * An API resource.
   *
   * @param group empty for the core group
   */
  public record Resource(
      String group,
      String version,
      String kind,
      String plural,
      String singular,
      List<String> shortNames,
      boolean namespaced,
      List<String> categories,
      List<String> verbs,
      List<String> subresources) {

    public String apiVersion() {
      return group.isEmpty() ? version : group + "/" + version;
    }

    /** Returns the type as printed before a name, such as {@code deployment.apps}. */
    public String qualified() {
      String name = singular.isEmpty() ? kind.toLowerCase(Locale.ROOT) : singular;
      return group.isEmpty() ? name : name + "." + group;
    }

    /** Returns the collection path. An empty namespace means all namespaces. */
    public String path(String namespace) {
      String root = group.isEmpty() ? "/api/" + version : "/apis/" + group + "/" + version;
      return namespaced && !namespace.isEmpty()
          ? root + "/namespaces/" + segment("namespace", namespace) + "/" + plural
          : root + "/" + plural;
    }

    /**
     * Returns the path of one object, or throws IllegalArgumentException if it would not be one.
     */
    public String path(String namespace, String name) {
      if (namespaced && namespace.isEmpty()) {
        throw new IllegalArgumentException(
            "a resource cannot be retrieved by name across all namespaces");
      }
      return path(namespace) + "/" + segment("resource name", name);
    }

    /** Returns a new object of this kind with only a name. */
    public JsonObject newObject(String name) {
      return withTypeMeta(JsonObject.of("metadata", JsonObject.of("name", name)));
    }

    /** Adds apiVersion and kind, which the items of a list do not have. */
    public JsonObject withTypeMeta(JsonObject item) {
      JsonObject out = JsonObject.of("apiVersion", apiVersion(), "kind", kind);
      item.forEach(out::put);
      return out;
    }

    private boolean hasName(String word) {
      return !word.isEmpty()
          && (word.equals(plural) || word.equals(singular) || word.equalsIgnoreCase(kind));
    }
  }

  /** Encodes a name for a path. Rejects one that would lead to a collection or a parent. */
  public static String segment(String what, String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException(what + " may not be empty");
    }
    if (name.equals(".") || name.equals("..") || name.contains("/") || name.contains("%")) {
      throw new IllegalArgumentException(
          "invalid %s \"%s\": it may not be '.' or '..', or contain '/' or '%%'"
              .formatted(what, name));
    }
    return ApiRequest.escape(name);
  }

  private final List<Resource> resources;

  private ResourceDiscovery(List<Resource> resources) {
    this.resources = resources;
  }

  /** A resource that every server has, so that using it needs no discovery request. */
  private static Resource builtIn(String group, String kind) {
    String singular = kind.toLowerCase(Locale.ROOT);
    boolean namespaced =
        !List.of("Namespace", "Node", "ClusterRoleBinding", "CertificateSigningRequest")
            .contains(kind);
    return new Resource(
        group,
        "v1",
        kind,
        singular + "s",
        singular,
        List.of(),
        namespaced,
        List.of(),
        List.of(),
        List.of());
  }

  /** Reads the server's resources. The result is immutable. */
  public static ResourceDiscovery of(CtlApiConnection session) {
    List<Resource> found = new ArrayList<>();
    for (String root : List.of("/api", "/apis")) {
      for (JsonObject group : session.get(root, AGGREGATED).objects("items")) {
        String name = Optional.ofNullable(group.stringAt("metadata", "name")).orElse("");
        for (JsonObject version : group.objects("versions")) {
          for (JsonObject one : version.objects("resources")) {
            found.add(resource(name, version.string("version", ""), one));
          }
        }
      }
    }
    return new ResourceDiscovery(List.copyOf(found));
  }

  private static Resource resource(String group, String version, JsonObject one) {
    return new Resource(
        group,
        version,
        one.objectOrEmpty("responseKind").string("kind", ""),
        one.string("resource", ""),
        one.string("singularResource", ""),
        one.strings("shortNames"),
        "Namespaced".equals(one.string("scope")),
        one.strings("categories"),
        one.strings("verbs"),
        one.objects("subresources").stream().map(each -> each.string("subresource", "")).toList());
  }

  /**
   * Resolves a type, or a category such as {@code all}.
   *
   * @throws IllegalArgumentException if the server has no such resource type
   */
  public List<Resource> resolve(String word) {
    String lower = word.toLowerCase(Locale.ROOT);
    List<Resource> category =
        listableResources().stream().filter(one -> one.categories().contains(lower)).toList();
    return category.isEmpty() || find(lower).isPresent() ? List.of(type(word)) : category;
  }

  /**
   * Resolves a plural, singular, kind or short name, with an optional {@code .group} or {@code
   * .version.group} suffix.
   *
   * @throws IllegalArgumentException if the server has no such resource type
   */
  public Resource type(String word) {
    return find(word.toLowerCase(Locale.ROOT))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the server doesn't have a resource type \"" + word + "\"" + suggestion(word)));
  }

  private String suggestion(String word) {
    if (word.matches(".*\\.(ya?ml|json)")) {
      return "; to read a file, use -f";
    }
    List<String> names = listableResources().stream().map(Resource::plural).toList();
    return UsageErrorFormatter.closest(word.toLowerCase(Locale.ROOT), names)
        .filter(_ -> word.length() > 2)
        .map(name -> "; did you mean " + name + "?")
        .orElse("");
  }

  /**
   * Resolves a type in lower case. A full name wins over another resource's short name, and a full
   * group over a prefix.
   */
  public Optional<Resource> find(String word) {
    String[] parts = word.split("\\.", 2);
    String suffix = parts.length > 1 ? parts[1] : "";
    Predicate<Resource> exactGroup =
        one ->
            parts.length == 1
                || suffix.equals(one.group())
                || suffix.equals(one.version() + "." + one.group());
    return resources.stream()
        .filter(one -> one.hasName(parts[0]) || one.shortNames().contains(parts[0]))
        .filter(exactGroup.or(one -> one.group().startsWith(suffix)))
        .min(
            Comparator.comparing((Resource one) -> !exactGroup.test(one))
                .thenComparing(one -> !one.hasName(parts[0])));
  }

  /** Returns every resource that supports list, in its preferred version. */
  public List<Resource> listableResources() {
    Set<String> seen = new HashSet<>();
    return resources.stream()
        .filter(one -> one.verbs().contains("list"))
        .filter(one -> seen.add(one.plural() + "." + one.group()))
        .toList();
  }

  /**
   * Returns the resource, or throws an IllegalArgumentException that says what to write instead.
   */
  public Resource kind(String apiVersion, String kind) {
    if (apiVersion.isEmpty() || kind.isEmpty()) {
      throw new IllegalArgumentException("the object needs the fields apiVersion and kind");
    }
    for (Resource one : resources) {
      if (one.kind().equals(kind) && one.apiVersion().equals(apiVersion)) {
        return one;
      }
    }
    List<Resource> all = listableResources();
    String meant =
        all.stream()
            .map(Resource::kind)
            .filter(kind::equalsIgnoreCase)
            .findFirst()
            .or(() -> UsageErrorFormatter.closest(kind, all.stream().map(Resource::kind).toList()))
            .orElse("");
    String advice =
        all.stream()
            .filter(one -> one.kind().equals(meant))
            .map(one -> "use " + one.kind() + " in " + one.apiVersion())
            .findFirst()
            .orElse("check the spelling, or create its CRD first");
    throw new IllegalArgumentException(
        "the server has no kind \"" + kind + "\" in version \"" + apiVersion + "\": " + advice);
  }
}
