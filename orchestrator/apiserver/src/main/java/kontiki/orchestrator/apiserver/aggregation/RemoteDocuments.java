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
import kontiki.orchestrator.apiserver.authentication.User;
import kontiki.orchestrator.apiserver.http.OtherDocuments;
import kontiki.orchestrator.apiserver.outbound.Target;

/** Downloads the OpenAPI documents of aggregated API servers on demand. Thread-safe. */
public final class RemoteDocuments implements OtherDocuments {
  static final User AGGREGATOR = User.of("system:kube-aggregator", User.MASTERS_GROUP);

  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final int DOCUMENT_MAX_BYTES = 8 << 20;
  private static final JsonLimits LIMITS = new JsonLimits(200, DOCUMENT_MAX_BYTES, 2_000_000);

  private final AggregationLoop aggregation;
  private final FrontProxy proxy;

  public RemoteDocuments(AggregationLoop aggregation, FrontProxy proxy) {
    this.aggregation = aggregation;
    this.proxy = proxy;
  }

  @Override
  public Map<GroupVersion, String> hashes() {
    return aggregation.documented();
  }

  @Override
  public byte[] third(GroupVersion version) throws IOException, InterruptedException {
    return get(version, "/openapi/v3" + version.path());
  }

  @Override
  public JsonObject second(GroupVersion version) throws IOException, InterruptedException {
    try {
      return Json.parseObject(get(version, "/openapi/v2"), LIMITS);
    } catch (TreeSyntaxException e) {
      throw new IOException("failed to parse the OpenAPI document: " + e.getMessage(), e);
    }
  }

  private byte[] get(GroupVersion version, String path) throws IOException, InterruptedException {
    Backend backend = aggregation.backend(version);
    if (backend == null) {
      throw new IOException(version + " is no longer served");
    }
    return get(proxy, backend.target(), path, PATIENCE, DOCUMENT_MAX_BYTES);
  }

  /** Downloads a JSON document from an aggregated server. */
  static byte[] get(FrontProxy proxy, Target target, String path, Duration patience, int maxBytes)
      throws IOException, InterruptedException {
    HttpRequest request =
        proxy
            .request(target, path, AGGREGATOR)
            .header("accept", "application/json")
            .timeout(patience)
            .build();
    HttpResponse<InputStream> answer = proxy.send(target, request);
    try (InputStream body = answer.body()) {
      if (answer.statusCode() != 200) {
        throw new IOException("bad status: " + answer.statusCode());
      }
      byte[] document = body.readNBytes(maxBytes + 1);
      if (document.length > maxBytes) {
        throw new IOException("the response is larger than " + maxBytes + " bytes");
      }
      return document;
    }
  }
}
