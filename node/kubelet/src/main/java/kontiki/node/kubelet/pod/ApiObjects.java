package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServiceList;
import io.fabric8.kubernetes.api.model.ServiceListBuilder;
import io.fabric8.kubernetes.api.model.authentication.TokenRequest;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.VolumeMatch;

/**
 * Fetches and caches the objects that pods reference. A ConfigMap or Secret is fetched again once
 * it is older than {@link #FRESH}; missing objects are not cached. Tokens are reused for 80% of
 * their lifetime. While the API server is unavailable, the last response is used. Thread-safe.
 */
public final class ApiObjects implements ClusterObjects {
  static final Duration FRESH = Duration.ofSeconds(10);

  /** Bounds the memory of in-flight responses, each of which can exceed 1 MiB. */
  private static final int MAX_CONCURRENT_REQUESTS = 8;

  private final Semaphore requests = new Semaphore(MAX_CONCURRENT_REQUESTS, true);
  private final ApiClient client;
  private final Informer<Service> services;
  private final InstantSource clock;
  private final Answers<ConfigMap> configMaps;
  private final Answers<Secret> secrets;
  private final Answers<PersistentVolumeClaim> claims;
  private final Answers<PersistentVolume> volumes;
  private final Answers<RuntimeClass> runtimeClasses;
  private final Answers<Node> nodes;
  private final Answers<String> tokens;
  private final Answers<ServiceList> servicesBefore;

  /**
   * Creates the cache.
   *
   * @param told holds the responses cached before the kubelet restarted
   */
  public ApiObjects(ApiClient client, Informer<Service> services, Told told, InstantSource clock) {
    this.client = client;
    this.services = services;
    this.clock = clock;
    this.configMaps = new Answers<>("configmaps", ConfigMap.class, told);
    this.secrets = new Answers<>("secrets", Secret.class, told);
    this.claims = new Answers<>("persistentvolumeclaims", PersistentVolumeClaim.class, told);
    this.volumes = new Answers<>("persistentvolumes", PersistentVolume.class, told);
    this.runtimeClasses = new Answers<>("runtimeclasses", RuntimeClass.class, told);
    this.nodes = new Answers<>("nodes", Node.class, told);
    this.tokens = new Answers<>("tokens", String.class, told);
    this.servicesBefore = new Answers<>("services", ServiceList.class, told);
  }

  @Override
  public void outdate(String namespace) {
    configMaps.outdate(key -> Store.namespaceOf(key).equals(namespace));
    claims.outdate(key -> Store.namespaceOf(key).equals(namespace));
    volumes.outdate(_ -> true);
    secrets.outdate(key -> Store.namespaceOf(key).equals(namespace));
  }

  /** Returns whether the failure is about the API server rather than the requested object. */
  private static boolean isAway(ApiException failure) {
    return failure.code() == 0 || failure.code() == 429 || failure.code() >= 500;
  }

  @Override
  public Optional<ConfigMap> configMap(String namespace, String name) {
    return find(configMaps, ConfigMap.class, namespace, name);
  }

  @Override
  public Optional<Secret> secret(String namespace, String name) {
    return find(secrets, Secret.class, namespace, name);
  }

  @Override
  public Optional<Node> node(String name) {
    return find(nodes, Node.class, "", name);
  }

  @Override
  public Optional<PersistentVolume> volumeOf(String namespace, String claim) {
    return find(claims, PersistentVolumeClaim.class, namespace, claim)
        .filter(Claims::isBound)
        .flatMap(found ->
            find(volumes, PersistentVolume.class, "", Claims.volumeName(found))
                .filter(volume -> VolumeMatch.isFor(volume, found)));
  }

  @Override
  public String runtimeHandler(String runtimeClass) {
    return find(runtimeClasses, RuntimeClass.class, "", runtimeClass)
        .map(RuntimeClass::getHandler)
        .orElseThrow(
            () -> new IllegalArgumentException("RuntimeClass \"" + runtimeClass + "\" not found"));
  }

  @Override
  public List<Service> services(String namespace) {
    if (!services.hasSynced()) {
      Answers.Answer<ServiceList> before = servicesBefore.get(namespace);
      if (before == null) {
        throw new ContainerConfigException(
            "services have not yet been read at least once, cannot construct envvars");
      }
      return before.value().getItems();
    }
    List<Service> now =
        services.store().list().stream()
            .filter(service ->
                service.getMetadata().getNamespace().equals(namespace)
                    || service.getMetadata().getNamespace().equals("default")
                        && service.getMetadata().getName().equals("kubernetes"))
            .map(ApiObjects::addressOnly)
            .toList();
    servicesBefore.put(namespace, new ServiceListBuilder().withItems(now).build(), Instant.MIN);
    return now;
  }

  /** Keeps only the Service fields needed for environment variables; the rest can be large. */
  private static Service addressOnly(Service service) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withNamespace(service.getMetadata().getNamespace())
        .withName(service.getMetadata().getName())
        .endMetadata()
        .withNewSpec()
        .withClusterIP(service.getSpec().getClusterIP())
        .withPorts(service.getSpec().getPorts())
        .endSpec()
        .build();
  }

  @Override
  public String serviceAccountToken(
      PodRef pod, String serviceAccount, String audience, long seconds) {
    String key = pod.uid() + "/" + serviceAccount + "/" + audience + "/" + seconds;
    Instant now = clock.instant();
    Answers.Answer<String> kept = tokens.get(key);
    if (kept != null && now.isBefore(kept.until())) {
      return kept.value();
    }
    TokenRequest request =
        new TokenRequestBuilder()
            .withNewSpec()
            .withAudiences(audience.isEmpty() ? List.of() : List.of(audience))
            .withExpirationSeconds(seconds)
            .withNewBoundObjectRef()
            .withApiVersion("v1")
            .withKind("Pod")
            .withName(pod.name())
            .withUid(pod.uid())
            .endBoundObjectRef()
            .endSpec()
            .build();
    byte[] made;
    try {
      made =
          client
              .resource(ServiceAccount.class)
              .inNamespace(pod.namespace())
              .subresource("POST", serviceAccount, "token", request);
    } catch (ApiException e) {
      if (kept != null && isAway(e)) {
        return kept.value();
      }
      throw e;
    }
    TokenRequest answer = Json.read(made, TokenRequest.class);
    String token = answer.getStatus().getToken();
    Instant expires = Instant.parse(answer.getStatus().getExpirationTimestamp());
    tokens.put(key, token, now.plus(Duration.between(now, expires).multipliedBy(4).dividedBy(5)));
    return token;
  }

  private <T extends HasMetadata> Optional<T> find(
      Answers<T> kept, Class<T> type, String namespace, String name) {
    String key = Store.key(namespace, name);
    Instant now = clock.instant();
    if (!kept.isFresh(key, now) && awaitRequestSlot(kept.has(key))) {
      try {
        Optional<T> fetched = client.resource(type).inNamespace(namespace).find(name);
        fetched.ifPresentOrElse(
            value -> kept.put(key, value, now.plus(FRESH)), () -> kept.remove(key));
        return fetched;
      } catch (ApiException e) {
        if (!kept.has(key) || !isAway(e)) {
          throw e;
        }
      } finally {
        requests.release();
      }
    }
    Answers.Answer<T> found = kept.get(key);
    // The entry may have just been evicted, which does not mean that the object was deleted.
    return found == null ? find(kept, type, namespace, name) : Optional.of(found.value());
  }

  /** Returns false if the server is so slow that the last response should be used instead. */
  private boolean awaitRequestSlot(boolean hasLastResponse) {
    try {
      return requests.tryAcquire(
          hasLastResponse ? FRESH.toSeconds() : Long.MAX_VALUE, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ContainerConfigException("interrupted while waiting for the API server");
    }
  }
}
