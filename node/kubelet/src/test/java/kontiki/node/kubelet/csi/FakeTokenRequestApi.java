package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.authentication.TokenRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.memory.MemoryApi;

/**
 * An in-memory API server that also issues tokens, dated 1970. Each token names its pod and
 * audience.
 */
record FakeTokenRequestApi(MemoryApi delegate) implements ApiTransport {
  @Override
  public ApiTransport.Answer send(ApiRequest request) throws IOException, InterruptedException {
    if (!request.path().contains("/serviceaccounts/default/token")) {
      return delegate.send(request);
    }
    var spec = Json.read(request.body(), TokenRequest.class).getSpec();
    long end = spec.getExpirationSeconds();
    String token =
        "%s-to-%s.%s.unsigned"
            .formatted(
                spec.getBoundObjectRef().getName(),
                spec.getAudiences().getFirst(),
                Base64.getUrlEncoder().encodeToString(Json.write(Map.of("exp", end))));
    var status =
        Map.of("token", token, "expirationTimestamp", Instant.ofEpochSecond(end).toString());
    return new TokenResponse(201, new ByteArrayInputStream(Json.write(Map.of("status", status))));
  }

  private record TokenResponse(int status, InputStream body) implements ApiTransport.Answer {
    @Override
    public String header(String name) {
      return null;
    }

    @Override
    public void close() {}
  }

  @Override
  public String server() {
    return delegate.server();
  }

  @Override
  public void close() {
    delegate.close();
  }
}
