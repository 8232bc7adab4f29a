package kontiki.orchestrator.apiserver.aggregation;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.http.AggregatedOpenApiSource;
import kontiki.orchestrator.apiserver.outbound.WebhookEndpoint;

/** Downloads the OpenAPI documents of aggregated API servers on demand. Thread-safe. */
public final class OpenApiDownloader implements AggregatedOpenApiSource {
  static final ApiUserInfo AGGREGATOR =
      ApiUserInfo.of("system:kube-aggregator", ApiUserInfo.MASTERS_GROUP);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int DOCUMENT_MAX_BYTES = 8 << 20;
  private static final JsonLimits LIMITS = new JsonLimits(200, DOCUMENT_MAX_BYTES, 2_000_000);

  private final AggregationController aggregation;
  private final FrontProxy proxy;

  public OpenApiDownloader(AggregationController aggregation, FrontProxy proxy) {
    this.aggregation = aggregation;
    this.proxy = proxy;
  }

  @Override
  public Map<GroupVersion, String> hashes() {
    return aggregation.openApiHashes();
  }

  @Override
  public byte[] fetchV3(GroupVersion version) throws IOException, InterruptedException {
    return get(version, "/openapi/v3" + version.path());
  }

  @Override
  public JsonObject fetchV2(GroupVersion version) throws IOException, InterruptedException {
    try {
      return Json.parseObject(get(version, "/openapi/v2"), LIMITS);
    } catch (TreeSyntaxException e) {
      throw new IOException("failed to parse the OpenAPI document: " + e.getMessage(), e);
    }
  }

  private byte[] get(GroupVersion version, String path) throws IOException, InterruptedException {
    AggregatedBackend backend = aggregation.backend(version);
    if (backend == null) {
      throw new IOException(version + " is no longer served");
    }
    return get(proxy, backend.target(), path, TIMEOUT, DOCUMENT_MAX_BYTES);
  }

  /** Downloads a JSON document from an aggregated server. */
  static byte[] get(
      FrontProxy proxy, WebhookEndpoint target, String path, Duration timeout, int maxBytes)
      throws IOException, InterruptedException {
    HttpRequest request =
        proxy
            .request(target, path, AGGREGATOR)
            .header("accept", "application/json")
            .timeout(timeout)
            .build();
    HttpResponse<InputStream> response = proxy.send(target, request);
    try (InputStream body = response.body()) {
      if (response.statusCode() != 200) {
        throw new IOException("bad status: " + response.statusCode());
      }
      byte[] document = body.readNBytes(maxBytes + 1);
      if (document.length > maxBytes) {
        throw new IOException("the response is larger than " + maxBytes + " bytes");
      }
      return document;
    }
  }
}
