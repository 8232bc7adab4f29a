package kontiki.integration.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.memory.MemoryApi;

/** Serves fixed objects and records writes without applying them, so that a pass is repeatable. */
final class FrozenApiTransport implements ApiTransport {
  private static final Pattern PATH =
      Pattern.compile(
          "/(?:api|apis/[^/]+)/v\\w+(?:/namespaces/([^/]+))?/([a-z]+)(?:/([^/]+))?(?:/(\\w+))?");
  private static final String SCALE =
      "{'spec':{'replicas':2},'status':{'replicas':2,'selector':'app=web'}}";
  private static final String METRICS =
      "{'items':[{'metadata':{'name':'db-1'},'timestamp':'2026-06-01T00:00:00Z','window':'10s','containers':[{'name':'c','usage':{'cpu':'2'}}]}]}";

  private final List<JsonObject> objects;
  private final MemoryApi discovery =
      new MemoryApi(InstantSource.fixed(Instant.EPOCH), new Random(1));
  private final List<ApiRequest> writes = new ArrayList<>();

  FrozenApiTransport(List<JsonObject> objects) {
    this.objects = objects;
  }

  /** Returns the writes to a namespace, without the random suffixes of names. */
  List<String> writes(String namespace) {
    return writes.stream()
        .filter(request -> request.path().contains("/namespaces/" + namespace + "/"))
        .map(request ->
            request.method() + " " + request.path() + " " + new String(request.body(), UTF_8))
        .map(text -> text.replaceAll("\"name\":\"work-[^\"]+\"", ""))
        .sorted()
        .toList();
  }

  @Override
  public Answer send(ApiRequest request) throws IOException {
    Matcher path = PATH.matcher(request.path().split("\\?", 2)[0]);
    if (!path.matches()) {
      return discovery.send(request);
    }
    if (!request.method().equals("GET")) {
      writes.add(request);
      return request.method().equals("PATCH") ? read(path) : new Response(200, request.body());
    }
    if (request.path().contains("metrics.k8s.io") || "scale".equals(path.group(4))) {
      return new Response(
          200, (path.group(4) == null ? METRICS : SCALE).replace('\'', '"').getBytes(UTF_8));
    }
    return read(path);
  }

  private Answer read(Matcher path) {
    List<JsonObject> found =
        objects.stream()
            .filter(object -> path.group(2).equalsIgnoreCase(object.string("kind") + "s"))
            .filter(object ->
                path.group(1) == null
                    || path.group(1).equals(object.stringAt("metadata", "namespace")))
            .filter(object ->
                path.group(3) == null || path.group(3).equals(object.stringAt("metadata", "name")))
            .toList();
    if (path.group(3) == null) {
      return new Response(200, Json.write(JsonObject.of("items", found)));
    }
    return found.isEmpty()
        ? new Response(404, new byte[0])
        : new Response(200, Json.write(found.getFirst()));
  }

  @Override
  public String server() {
    return "frozen";
  }

  @Override
  public void close() {}

  private record Response(int status, InputStream body) implements Answer {
    Response(int status, byte[] body) {
      this(status, new ByteArrayInputStream(body));
    }

    @Override
    public String header(String name) {
      return null;
    }

    @Override
    public void close() {}
  }
}
