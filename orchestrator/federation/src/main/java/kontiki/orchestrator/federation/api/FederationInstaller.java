package kontiki.orchestrator.federation.api;

import static kontiki.orchestrator.federation.api.ObjectFields.name;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.client.ResourceDiscovery;

/** Creates the namespace and CRDs of a hub or member. Existing standard CRDs are not changed. */
public final class FederationInstaller {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration CRD_TIMEOUT = Duration.ofSeconds(30);

  private FederationInstaller() {}

  public static void installHub(ClusterClient hub) throws IOException, InterruptedException {
    install(
        hub,
        List.of(
            ApiKind.CLUSTER_PROFILE, ApiKind.WORK, ApiKind.MANIFEST_SET, ApiKind.SERVICE_REPORT));
  }

  public static void installMember(ClusterClient member) throws IOException, InterruptedException {
    install(member, List.of(ApiKind.APPLIED_WORK));
  }

  public static void installServices(ClusterClient member)
      throws IOException, InterruptedException {
    install(member, List.of(ApiKind.SERVICE_EXPORT, ApiKind.SERVICE_IMPORT));
  }

  private static void install(ClusterClient client, List<ApiKind> kinds)
      throws IOException, InterruptedException {
    client.apply(ApiKind.NAMESPACE, ApiKind.NAMESPACE.newObject("", FederationNames.NAMESPACE));
    JsonObject versions;
    try (InputStream input =
        Objects.requireNonNull(FederationInstaller.class.getResourceAsStream("versions.yaml"))) {
      versions = Yaml.parseObject(input.readAllBytes(), JsonLimits.REQUEST, _ -> {});
    }
    for (ApiKind kind : kinds) {
      JsonObject crd = crd(kind.resource(), versions.objectOrEmpty(kind.resource().kind()));
      if (kind.resource().group().equals(FederationNames.GROUP)
          || client.find(ApiKind.CRD, "", name(crd)).isEmpty()) {
        client.apply(ApiKind.CRD, crd);
      }
      String list = kind.resource().path("") + "?limit=1";
      if (!new Poller(CRD_TIMEOUT, POLL_INTERVAL)
          .await(() -> client.connection().find(list).isPresent())) {
        throw new IOException(
            "the cluster does not serve version %s of the CRD %s; check its versions and conditions"
                .formatted(kind.resource().version(), name(crd)));
      }
    }
  }

  private static JsonObject crd(ResourceDiscovery.Resource resource, JsonObject source) {
    JsonObject status =
        JsonObject.of("type", "object", "x-kubernetes-preserve-unknown-fields", true);
    JsonObject schema =
        JsonObject.of("type", "object", "required", JsonArray.of("spec"))
            .put("properties", JsonObject.of("spec", source.get("spec"), "status", status));
    if (source.bool("optionalSpec")) {
      schema.remove("required");
    }
    JsonObject version =
        JsonObject.of("name", resource.version(), "served", true, "storage", true)
            .put("subresources", JsonObject.of("status", new JsonObject()))
            .put("additionalPrinterColumns", source.get("columns"))
            .put("schema", JsonObject.of("openAPIV3Schema", schema));
    JsonObject spec =
        JsonObject.of("group", resource.group(), "versions", JsonArray.of(version))
            .put("scope", resource.namespaced() ? "Namespaced" : "Cluster")
            .put("names", JsonObject.of("kind", resource.kind(), "plural", resource.plural()));
    for (String older : source.strings("olderVersions")) {
      spec.ensureList("versions").add(version.deepCopy().put("name", older).put("storage", false));
    }
    return ApiKind.CRD.newObject("", resource.plural() + "." + resource.group()).put("spec", spec);
  }
}
