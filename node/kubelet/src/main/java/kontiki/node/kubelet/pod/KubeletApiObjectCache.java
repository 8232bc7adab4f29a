package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ClusterTrustBundleProjection;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCertificateProjection;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServiceList;
import io.fabric8.kubernetes.api.model.ServiceListBuilder;
import io.fabric8.kubernetes.api.model.authentication.TokenRequest;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.ClusterTrustBundle;
import io.fabric8.kubernetes.api.model.certificates.v1.ClusterTrustBundleList;
import io.fabric8.kubernetes.api.model.certificates.v1.ClusterTrustBundleListBuilder;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.time.ClockStepDetector;
import kontiki.base.time.MonotonicClock;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import org.jspecify.annotations.Nullable;

/**
 * Fetches and caches the objects that pods reference. A ConfigMap or Secret is fetched again once
 * it is older than {@link #CACHE_TTL}; missing objects are not cached. Tokens are reused for 80% of
 * their lifetime. While the API server is unavailable, the last response is used. Thread-safe.
 */
public final class KubeletApiObjectCache implements KubeletApiObjectLookup {
  static final Duration CACHE_TTL = Duration.ofSeconds(10);

  private static final long DEFAULT_TOKEN_SECONDS = 3600;

  /** Bounds the memory of in-flight responses, each of which can exceed 1 MiB. */
  private static final int MAX_CONCURRENT_REQUESTS = 8;

  private final Semaphore requests = new Semaphore(MAX_CONCURRENT_REQUESTS, true);
  private final ApiClient client;
  private final Informer<Service> services;
  private final InstantSource clock;
  private final ClockStepDetector clockSteps;
  private final CheckpointedObjectCache<ConfigMap> configMaps;
  private final CheckpointedObjectCache<Secret> secrets;
  private final CheckpointedObjectCache<PersistentVolumeClaim> claims;
  private final CheckpointedObjectCache<PersistentVolume> volumes;
  private final CheckpointedObjectCache<RuntimeClass> runtimeClasses;
  private final CheckpointedObjectCache<Node> nodes;
  private final CheckpointedObjectCache<String> tokens;
  private final CheckpointedObjectCache<ServiceList> lastServices;
  private final CheckpointedObjectCache<ClusterTrustBundleList> trustBundles;
  private final PodCertificateManager certificates;

  /** Creates the cache. The checkpoints hold the responses from before a kubelet restart. */
  public KubeletApiObjectCache(
      ApiClient client,
      Informer<Service> services,
      PodCheckpointStore checkpoints,
      InstantSource clock) {
    this.client = client;
    this.services = services;
    this.clock = clock;
    this.clockSteps = new ClockStepDetector(clock);
    this.configMaps = new CheckpointedObjectCache<>("configmaps", ConfigMap.class, checkpoints);
    this.secrets = new CheckpointedObjectCache<>("secrets", Secret.class, checkpoints);
    this.claims =
        new CheckpointedObjectCache<>(
            "persistentvolumeclaims", PersistentVolumeClaim.class, checkpoints);
    this.volumes =
        new CheckpointedObjectCache<>("persistentvolumes", PersistentVolume.class, checkpoints);
    this.runtimeClasses =
        new CheckpointedObjectCache<>("runtimeclasses", RuntimeClass.class, checkpoints);
    this.nodes = new CheckpointedObjectCache<>("nodes", Node.class, checkpoints);
    this.tokens = new CheckpointedObjectCache<>("tokens", String.class, checkpoints);
    this.lastServices = new CheckpointedObjectCache<>("services", ServiceList.class, checkpoints);
    this.trustBundles =
        new CheckpointedObjectCache<>(
            "clustertrustbundles", ClusterTrustBundleList.class, checkpoints);
    this.certificates = new PodCertificateManager(client, this, clock);
  }

  @Override
  public void invalidate(String namespace) {
    configMaps.invalidate(key -> Store.namespaceOf(key).equals(namespace));
    claims.invalidate(key -> Store.namespaceOf(key).equals(namespace));
    volumes.invalidate(_ -> true);
    secrets.invalidate(key -> Store.namespaceOf(key).equals(namespace));
  }

  @Override
  public void retainFor(Supplier<List<Pod>> pods) {
    secrets.retain(() -> keys(pods, pod -> secretKeys(new PodObjectReferences(pod)))::contains);
    configMaps.retain(
        () -> keys(pods, pod -> new PodObjectReferences(pod).configMaps.stream())::contains);
    certificates.retain(() -> keys(pods, pod -> Stream.of(pod.getMetadata().getUid())));
    tokens.retain(() -> {
      Set<String> uids = keys(pods, pod -> Stream.of(pod.getMetadata().getUid()));
      return key -> uids.contains(key.substring(0, key.indexOf('/')));
    });
  }

  private static Set<String> keys(Supplier<List<Pod>> pods, Function<Pod, Stream<String>> ofPod) {
    return pods.get().stream().flatMap(ofPod).collect(Collectors.toSet());
  }

  /** Includes the Secrets that the CSI drivers of the pod's PVs need. */
  private Stream<String> secretKeys(PodObjectReferences pod) {
    return Stream.concat(
        pod.secrets.stream(),
        pod.pvcs.stream()
            .flatMap(key -> Stream.ofNullable(claims.get(key)))
            .flatMap(pvc ->
                Stream.ofNullable(volumes.get(Store.key("", Claims.volumeName(pvc.value())))))
            .flatMap(pv -> Stream.ofNullable(pv.value().getSpec().getCsi()))
            .flatMap(csi ->
                Stream.of(
                    csi.getNodeStageSecretRef(),
                    csi.getNodePublishSecretRef(),
                    csi.getNodeExpandSecretRef()))
            .filter(Objects::nonNull)
            .map(secret -> Store.key(secret.getNamespace(), secret.getName())));
  }

  /** Returns whether the failure is about the API server rather than the requested object. */
  private static boolean isUnavailable(ApiException failure) {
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
  public List<Secret> cachedSecrets(Set<String> keys, int maxBytes) {
    return secrets.smallest(keys, maxBytes);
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
      CheckpointedObjectCache.CachedValue<ServiceList> last = lastServices.get(namespace);
      if (last == null) {
        throw new ContainerConfigException(
            "services have not yet been read at least once, cannot construct envvars");
      }
      return last.value().getItems();
    }
    List<Service> now =
        services.store().list().stream()
            .filter(service ->
                service.getMetadata().getNamespace().equals(namespace)
                    || service.getMetadata().getNamespace().equals("default")
                        && service.getMetadata().getName().equals("kubernetes"))
            .map(KubeletApiObjectCache::addressOnly)
            .toList();
    lastServices.put(namespace, new ServiceListBuilder().withItems(now).build(), Instant.MIN);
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
      Pod pod, @Nullable String requestedAudience, @Nullable Long expirationSeconds) {
    String serviceAccount =
        Objects.requireNonNullElse(pod.getSpec().getServiceAccountName(), "default");
    String audience = Objects.requireNonNullElse(requestedAudience, "");
    long seconds = Objects.requireNonNullElse(expirationSeconds, DEFAULT_TOKEN_SECONDS);
    String key = pod.getMetadata().getUid() + "/" + serviceAccount + "/" + audience + "/" + seconds;
    Instant now = clock.instant();
    if (clockSteps.poll()) {
      // A token from before the clock was set back is not valid yet.
      tokens.invalidate(_ -> true);
    }
    CheckpointedObjectCache.CachedValue<String> cached = tokens.get(key);
    if (cached != null && now.isBefore(cached.expiresAt())) {
      return cached.value();
    }
    TokenRequest request =
        new TokenRequestBuilder()
            .withNewSpec()
            .withAudiences(audience.isEmpty() ? List.of() : List.of(audience))
            .withExpirationSeconds(seconds)
            .withNewBoundObjectRef()
            .withApiVersion("v1")
            .withKind("Pod")
            .withName(pod.getMetadata().getName())
            .withUid(pod.getMetadata().getUid())
            .endBoundObjectRef()
            .endSpec()
            .build();
    byte[] responseBody;
    try {
      responseBody =
          client
              .resource(ServiceAccount.class)
              .inNamespace(pod.getMetadata().getNamespace())
              .subresource("POST", serviceAccount, "token", request);
    } catch (ApiException e) {
      if (cached != null && isUnavailable(e)) {
        return cached.value();
      }
      throw e;
    }
    TokenRequest response = Json.read(responseBody, TokenRequest.class);
    String token = response.getStatus().getToken();
    Instant expires = Instant.parse(response.getStatus().getExpirationTimestamp());
    // The API server's clock may be ahead.
    Duration lifetime =
        Collections.min(List.of(Duration.between(now, expires), Duration.ofSeconds(seconds)));
    tokens.put(key, token, now.plus(lifetime.multipliedBy(4).dividedBy(5)));
    return token;
  }

  @Override
  public List<ClusterTrustBundle> trustBundles(ClusterTrustBundleProjection source) {
    String name = source.getName();
    String selector =
        name == null ? "spec.signerName=" + source.getSignerName() : "metadata.name=" + name;
    Supplier<Optional<ClusterTrustBundleList>> fetch =
        () ->
            Optional.of(
                new ClusterTrustBundleListBuilder()
                    .withItems(
                        client
                            .resource(ClusterTrustBundle.class)
                            .list(ListOptions.fields(selector))
                            .items())
                    .build());
    try {
      return find(trustBundles, selector, fetch).orElseThrow().getItems().stream()
          .filter(bundle ->
              name == null
                  ? LabelSelectors.matches(source.getLabelSelector(), bundle)
                  : name.equals(bundle.getMetadata().getName()))
          .toList();
    } catch (ApiException e) {
      // An older API server neither serves them nor lets nodes read them.
      if ((e.isNotFound() || e.isForbidden())
          && Boolean.TRUE.equals(source.getOptional())
          && !trustBundles.has(selector)) {
        return List.of();
      }
      throw e;
    }
  }

  @Override
  public PodCredential podCertificate(Pod pod, String id, PodCertificateProjection source) {
    return certificates.credential(pod, id, source);
  }

  private <T extends HasMetadata> Optional<T> find(
      CheckpointedObjectCache<T> cached, Class<T> type, String namespace, String name) {
    return find(
        cached,
        Store.key(namespace, name),
        () -> client.resource(type).inNamespace(namespace).find(name));
  }

  private <T> Optional<T> find(
      CheckpointedObjectCache<T> cached, String key, Supplier<Optional<T>> fetch) {
    Instant now = MonotonicClock.of(clock).instant();
    if (!cached.isFresh(key, now) && awaitRequestSlot(cached.has(key))) {
      try {
        Optional<T> fetched = fetch.get();
        fetched.ifPresentOrElse(
            value -> cached.put(key, value, now.plus(CACHE_TTL)), () -> cached.remove(key));
        return fetched;
      } catch (ApiException e) {
        if (!cached.has(key) || !isUnavailable(e)) {
          throw e;
        }
      } finally {
        requests.release();
      }
    }
    CheckpointedObjectCache.CachedValue<T> found = cached.get(key);
    // The entry may have just been evicted, which does not mean that the object was deleted.
    return found == null ? find(cached, key, fetch) : Optional.of(found.value());
  }

  /** Returns false if the server is so slow that the last response should be used instead. */
  private boolean awaitRequestSlot(boolean hasLastResponse) {
    try {
      return requests.tryAcquire(
          hasLastResponse ? CACHE_TTL.toSeconds() : Long.MAX_VALUE, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ContainerConfigException("interrupted while waiting for the API server");
    }
  }
}
