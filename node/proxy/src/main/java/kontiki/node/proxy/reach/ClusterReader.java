package kontiki.node.proxy.reach;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.objects.PodFacts;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Reads objects for one check with the caller's rights, each at most once and within limits. Not
 * thread-safe.
 */
public final class ClusterReader {
  /** As a namespace: all namespaces, or none for a cluster-scoped kind. */
  public static final String ALL = "";

  private static final int MAX_REQUESTS = 500;
  private static final int MAX_BYTES = 64 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The objects may exist, but are not known. */
  public static final class UnreadableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnreadableException(String message) {
      super(message);
    }
  }

  private final ApiClient api;
  private final long startNanos = System.nanoTime();
  private final Map<String, List<?>> results = new HashMap<>();
  private final Map<String, UnreadableException> failures = new HashMap<>();
  private final Map<String, PodFacts> facts = new HashMap<>();
  private @Nullable PodFacts unsupported;
  private int requests;
  private int bytes;

  public ClusterReader(ApiClient api) {
    this.api = api;
  }

  /** Returns empty if the object does not exist, or throws {@link UnreadableException}. */
  public <T extends HasMetadata> Optional<T> find(Class<T> type, String namespace, String name) {
    return Names.dnsSubdomain(name).isEmpty()
        ? read(ResourceRef.of(type), type, namespace, name, "").stream().findFirst()
        : Optional.empty();
  }

  /**
   * Returns no objects if the server does not have the kind, or throws {@link UnreadableException}.
   */
  public <T extends HasMetadata> List<T> list(
      ResourceRef resource, Class<T> type, String namespace) {
    return read(resource, type, namespace, null, "");
  }

  <T extends HasMetadata> List<T> list(Class<T> type, String namespace) {
    return list(ResourceRef.of(type), type, namespace);
  }

  <T extends HasMetadata> List<T> withLabels(
      Class<T> type, String namespace, Map<String, String> labels) {
    return read(
        ResourceRef.of(type),
        type,
        namespace,
        null,
        "&labelSelector=" + URLEncoder.encode(selector(labels), UTF_8));
  }

  <T extends HasMetadata> List<T> withField(
      Class<T> type, String namespace, String field, String value) {
    return read(
        ResourceRef.of(type),
        type,
        namespace,
        null,
        "&fieldSelector=" + URLEncoder.encode(field + "=" + value, UTF_8));
  }

  /** Returns what a pod's node has observed, or why that is not known. */
  PodFacts facts(Pod pod) {
    return unsupported != null
        ? unsupported
        : facts.computeIfAbsent(
            PodFacts.path(pod.getMetadata().getNamespace(), pod.getMetadata().getName()),
            this::readFacts);
  }

  private PodFacts readFacts(String path) {
    try {
      return new PodFacts(kontiki.orchestrator.api.tree.Json.parseObject(get(path)));
    } catch (ApiException e) {
      unsupported = PodFacts.isUnsupported(e) ? PodFacts.unavailable(e) : null;
      return PodFacts.unavailable(e);
    }
  }

  static String selector(Map<String, String> labels) {
    return labels.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .sorted()
        .collect(Collectors.joining(","));
  }

  /** For objects that a check can do without. */
  static <T> Optional<T> ifReadable(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (UnreadableException e) {
      return Optional.empty();
    }
  }

  void checkTimeout() {
    if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
      throw new UnreadableException(
          "the check has reached its timeout of " + TIMEOUT.toSeconds() + " seconds");
    }
  }

  private <T> List<T> read(
      ResourceRef resource, Class<T> type, String namespace, @Nullable String name, String query) {
    if (!namespace.isEmpty() && !Names.dnsLabel(namespace).isEmpty()) {
      return List.of();
    }
    String path =
        resource.path(namespace.isEmpty() ? null : namespace, name, null)
            + (name == null ? "?limit=" + Resource.CHUNK + query : "");
    if (!results.containsKey(path) && !failures.containsKey(path)) {
      try {
        results.put(path, name == null ? items(path, type) : List.of(Json.read(get(path), type)));
      } catch (ApiException e) {
        if (e.code() == 0 || e.code() == 401) {
          throw e;
        } else if (e.isNotFound()) {
          results.put(path, List.of());
        } else {
          String action = action(resource, namespace, name);
          failures.put(
              path,
              new UnreadableException(
                  e.isForbidden()
                      ? "you may not " + action
                      : "cannot " + action + ": " + e.getMessage()));
        }
      } catch (JacksonException | IllegalArgumentException e) {
        // The parser's message could quote a Secret.
        failures.put(
            path,
            new UnreadableException(
                "cannot " + action(resource, namespace, name) + ": an object cannot be decoded"));
      }
    }
    UnreadableException failure = failures.get(path);
    if (failure != null) {
      throw failure;
    }
    return results.getOrDefault(path, List.of()).stream().map(type::cast).toList();
  }

  private static String action(ResourceRef resource, String namespace, @Nullable String name) {
    String place = namespace.isEmpty() ? " in all namespaces" : " in namespace " + namespace;
    return (name == null ? "list " + resource.plural() : "get " + resource.kind() + " " + name)
        + (resource.namespaced() ? place : "");
  }

  private <T> List<T> items(String path, Class<T> type) {
    List<T> items = new ArrayList<>();
    String token = "";
    do {
      JsonNode page =
          Json.tree(
              get(token.isEmpty() ? path : path + "&continue=" + URLEncoder.encode(token, UTF_8)));
      for (JsonNode item : page.path("items")) {

        try {
          items.add(Json.read(Json.write(item), type));
        } catch (IllegalArgumentException e) {
          // The proxy and the gateway skip such an object too, unless it is a policy.
          if (type == NetworkPolicy.class) {
            throw e;
          }
        }
      }
      token = page.path("metadata").path("continue").asString("");
    } while (!token.isEmpty());
    return items;
  }

  private byte[] get(String path) {
    checkTimeout();
    checkLimits();
    requests++;
    try (ApiTransport.Answer response = api.raw(ApiRequest.get(path))) {
      byte[] body = response.body().readNBytes(MAX_BYTES - bytes);
      bytes += body.length;
      checkLimits();
      if (response.status() >= 300) {
        throw ApiClient.exceptionFor(response.status(), body);
      }
      return body;
    } catch (IOException e) {
      throw new ApiException(0, ApiException.UNREACHABLE, "error reading the response: " + e);
    }
  }

  private void checkLimits() {
    if (requests > MAX_REQUESTS || bytes == MAX_BYTES) {
      throw new UnreadableException(
          "the check needs more than %d requests or %d MiB"
              .formatted(MAX_REQUESTS, MAX_BYTES >> 20));
    }
  }
}
