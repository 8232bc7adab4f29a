package kontiki.orchestrator.apiserver.aggregation;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.apiserver.aggregation.Backend.Condition;
import kontiki.orchestrator.apiserver.outbound.Target;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether an aggregated API server is available and discovers its resources. Thread-safe.
 */
final class Probe {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final int ANSWER_MAX_BYTES = 3 << 20;
  private static final Logger LOG = LoggerFactory.getLogger(Probe.class);

  private final FrontProxy proxy;
  private final StoredResource services;

  Probe(FrontProxy proxy, StoredResource services) {
    this.proxy = proxy;
    this.services = services;
  }

  /**
   * @param spec the spec of an APIService that references a service
   * @param last the result of the previous check; null for the first
   */
  Backend probe(GroupVersion version, JsonObject spec, @Nullable Backend last)
      throws InterruptedException {
    Target target = Target.of(spec);
    String key = services.key(target.namespace(), target.service());
    if (services.cache().get(key) == null) {
      String message =
          "service/%s in \"%s\" is not present".formatted(target.service(), target.namespace());
      return Backend.lost(target, last, Condition.failed("ServiceNotFound", message));
    }
    try {
      JsonObject list = Json.parseObject(get(target, version.path()));
      List<ResourceType> types = RemoteResources.of(version, list);
      return new Backend(target, types, documented(target, version), Condition.PASSED);
    } catch (IOException | TreeSyntaxException | PkiException | IllegalArgumentException e) {
      String message =
          "failing or missing response from https://%s:%d%s: %s"
              .formatted(target.service(), target.port(), version.path(), e.getMessage());
      return Backend.lost(target, last, Condition.failed("FailedDiscoveryCheck", message));
    }
  }

  private byte[] get(Target target, String path) throws IOException, InterruptedException {
    return RemoteDocuments.get(proxy, target, path, PATIENCE, ANSWER_MAX_BYTES);
  }

  /**
   * Returns the hash of the server's OpenAPI document for a version, or an empty string if it has
   * none.
   */
  private String documented(Target target, GroupVersion version) throws InterruptedException {
    try {
      JsonObject index = Json.parseObject(get(target, "/openapi/v3"));
      String address = index.stringAt("paths", version.path().substring(1), "serverRelativeURL");
      return address == null ? "" : address.substring(address.indexOf('=') + 1);
    } catch (IOException | TreeSyntaxException e) {
      LOG.debug("no OpenAPI document for {} cause={}", version, e.getMessage());
      return "";
    }
  }
}
