package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.util.Map;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.JsonObject;

/** Provides the OpenAPI documents of aggregated API servers. Thread-safe. */
public interface AggregatedOpenApiSource {
  /** Returns their group versions, each with a hash that changes when its document does. */
  Map<GroupVersion, String> hashes();

  /** Fetches the unparsed OpenAPI v3 document of a group version. */
  byte[] fetchV3(GroupVersion version) throws IOException, InterruptedException;

  /** Fetches the OpenAPI v2 document of the server for a group version. */
  JsonObject fetchV2(GroupVersion version) throws IOException, InterruptedException;
}
