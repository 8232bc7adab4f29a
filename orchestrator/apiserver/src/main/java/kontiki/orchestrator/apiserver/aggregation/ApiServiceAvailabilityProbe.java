package kontiki.orchestrator.apiserver.aggregation;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.apiserver.aggregation.AggregatedBackend.Condition;
import kontiki.orchestrator.apiserver.outbound.WebhookEndpoint;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes an aggregated API server's availability and discovers its resources. Thread-safe. */
record ApiServiceAvailabilityProbe(FrontProxy proxy, StoredResource services) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_RESPONSE_BYTES = 3 << 20;
  private static final Logger LOG = LoggerFactory.getLogger(ApiServiceAvailabilityProbe.class);

  /**
   * @param spec the spec of an APIService that references a service
   * @param last the result of the previous check; null for the first
   */
  AggregatedBackend probe(GroupVersion version, JsonObject spec, @Nullable AggregatedBackend last)
      throws InterruptedException {
    WebhookEndpoint target = WebhookEndpoint.of(spec);
    if (services.cached(target.namespace(), target.service()) == null) {
      String message =
          "service/%s in \"%s\" is not present".formatted(target.service(), target.namespace());
      return AggregatedBackend.unavailable(
          target, last, Condition.failed("ServiceNotFound", message));
    }
    try {
      JsonObject list = Json.parseObject(get(target, version.path()));
      List<ResourceType> types = AggregatedApiDiscoveryParser.parse(version, list);
      return new AggregatedBackend(target, types, openApiHash(target, version), Condition.PASSED);
    } catch (IOException | TreeSyntaxException | PkiException | IllegalArgumentException e) {
      String message =
          "failing or missing response from https://%s:%d%s: %s"
              .formatted(target.service(), target.port(), version.path(), e.getMessage());
      return AggregatedBackend.unavailable(
          target, last, Condition.failed("FailedDiscoveryCheck", message));
    }
  }

  private byte[] get(WebhookEndpoint target, String path) throws IOException, InterruptedException {
    return OpenApiDownloader.get(proxy, target, path, TIMEOUT, MAX_RESPONSE_BYTES);
  }

  /** Returns the hash of a version's OpenAPI document, or an empty string if there is none. */
  private String openApiHash(WebhookEndpoint target, GroupVersion version)
      throws InterruptedException {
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
