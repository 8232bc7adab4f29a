package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ClusterTrustBundleProjection;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCertificateProjection;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.certificates.v1.PodCertificateRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.PodCertificateRequestBuilder;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.base.time.MonotonicClock;
import kontiki.base.time.Poller;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup.PodCredential;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.PodCertificates;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PodKeyRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests and rotates the certificates of podCertificate volume sources. Each refresh of a volume
 * advances its sources by a step. Keys are kept only in memory, so a restarted kubelet requests new
 * certificates. Thread-safe, if only one thread asks for each pod.
 */
final class PodCertificateManager {
  private static final Logger LOG = LoggerFactory.getLogger(PodCertificateManager.class);

  /** Bounds a pod's keys and requests. A chain has at most 100 KiB. */
  private static final int MAX_SOURCES = 16;

  private static final Duration MAX_JITTER = Duration.ofMinutes(5);
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  /** How long to wait for the built-in signer, which saves the pod a failed mount. */
  private static final Duration SIGNER_TIMEOUT = Duration.ofSeconds(2);

  /** An RSA key takes seconds, and a virtual thread would block its carrier for that long. */
  private static final ExecutorService RSA_GENERATOR =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("pod-rsa-keys").factory());

  private final ApiClient client;
  private final KubeletApiObjectLookup objects;
  private final InstantSource clock;
  private final Map<String, Map<String, SourceState>> byPod = new ConcurrentHashMap<>();

  private record Issued(PodCredential credential, X509Certificate leaf, Instant refreshAt) {}

  private static final class SourceState {
    @Nullable Issued current;

    /** The key of the next certificate. It is reused until a request for it succeeds. */
    @Nullable PodKeyRequest nextKey;

    @Nullable String requestName;
    Instant lastIssued = Instant.MIN;
  }

  PodCertificateManager(ApiClient client, KubeletApiObjectLookup objects, InstantSource clock) {
    this.client = client;
    this.objects = objects;
    this.clock = clock;
  }

  /** Forgets the keys of other pods. A pod that is added meanwhile keeps its keys. */
  void retain(Supplier<Set<String>> podUids) {
    Set<String> unused = new HashSet<>(byPod.keySet());
    if (!unused.isEmpty()) {
      unused.removeAll(podUids.get());
      unused.forEach(byPod::remove);
    }
  }

  /** A failed rotation does not fail the volume while the old certificate is valid. */
  PodCredential credential(Pod pod, String id, PodCertificateProjection source) {
    Map<String, SourceState> sources =
        byPod.computeIfAbsent(pod.getMetadata().getUid(), _ -> new ConcurrentHashMap<>());
    if (sources.size() >= MAX_SOURCES && !sources.containsKey(id)) {
      throw new ContainerConfigException(
          "a pod can have at most " + MAX_SOURCES + " podCertificate sources");
    }
    SourceState state = sources.computeIfAbsent(id, _ -> new SourceState());
    Instant now = clock.instant();
    Issued old = state.current;
    boolean usable = old != null && now.isBefore(old.leaf.getNotAfter().toInstant());
    try {
      if (old == null || state.nextKey != null || isDue(state, old, source, now)) {
        advance(pod, source, state);
      }
    } catch (ApiException | ContainerConfigException e) {
      if (!usable) {
        throw e;
      }
      LOG.warn(
          "pod={} event=certificate-not-rotated source={} reason=\"{}\"",
          Store.key(pod),
          id,
          e.getMessage());
    }
    Issued current = state.current;
    if (current == null || !now.isBefore(current.leaf.getNotAfter().toInstant())) {
      throw new ContainerConfigException(
          "waiting for the signer "
              + source.getSignerName()
              + " to issue PodCertificateRequest "
              + state.requestName);
    }
    return current.credential;
  }

  private boolean isDue(
      SourceState state, Issued issued, PodCertificateProjection source, Instant now) {
    // The cached trust bundle may be older than a certificate that was just issued.
    if (MonotonicClock.of(clock)
        .instant()
        .isBefore(state.lastIssued.plus(KubeletApiObjectCache.CACHE_TTL))) {
      return false;
    }
    boolean clockWasSetBack =
        now.plus(MAX_CLOCK_SKEW).isBefore(issued.leaf.getNotBefore().toInstant());
    return !now.isBefore(issued.refreshAt)
        || clockWasSetBack
        || (isBuiltIn(source) && caWasReplaced(issued.leaf));
  }

  private static boolean isBuiltIn(PodCertificateProjection source) {
    return PodCertificates.WORKLOAD_SIGNER.equals(source.getSignerName());
  }

  private boolean caWasReplaced(X509Certificate leaf) {
    var source = new ClusterTrustBundleProjection();
    source.setName(PodCertificates.WORKLOAD_BUNDLE);
    return objects.trustBundles(source).stream()
        .map(bundle -> Pem.foreignCertificates(bundle.getSpec().getTrustBundle(), source.getName()))
        .anyMatch(cas -> cas.stream().noneMatch(ca -> Certificates.isSignedBy(leaf, ca)));
  }

  private void advance(Pod pod, PodCertificateProjection source, SourceState state) {
    PodKeyRequest key = state.nextKey == null ? generate(source.getKeyType()) : state.nextKey;
    state.nextKey = key;
    if (state.requestName != null && collect(pod, key, state)) {
      return;
    }
    if (state.requestName == null) {
      state.requestName = requests(pod).create(request(pod, source, key)).getMetadata().getName();
      Poller poller = new Poller(clock, SIGNER_TIMEOUT, Duration.ofMillis(100));
      try {
        boolean waiting = isBuiltIn(source);
        while (waiting && poller.pause()) {
          waiting = !collect(pod, key, state) && state.requestName != null;
        }
      } catch (InterruptedException e) {
        throw interrupted();
      }
    }
  }

  /**
   * Returns whether the request was issued, and then takes its certificate. A denied or failed
   * request is repeated only after it has been deleted, which limits the rate of requests.
   */
  private boolean collect(Pod pod, PodKeyRequest key, SourceState state) {
    // A node may not get a request that no longer exists, but it may list its own.
    String selector =
        "spec.nodeName=" + pod.getSpec().getNodeName() + ",metadata.name=" + state.requestName;
    PodCertificateRequest request =
        requests(pod).list(ListOptions.fields(selector)).items().stream()
            .filter(found -> key.csr().equals(found.getSpec().getStubPKCS10Request()))
            .findFirst()
            .orElse(null);
    if (request == null) {
      state.requestName = null;
      return false;
    }
    Condition result = PodCertificates.result(request).orElse(null);
    if (result == null) {
      return false;
    }
    if (!result.getType().equals("Issued")) {
      throw new ContainerConfigException(
          "PodCertificateRequest %s is %s: %s: %s"
              .formatted(
                  state.requestName, result.getType(), result.getReason(), result.getMessage()));
    }
    List<X509Certificate> chain =
        Pem.foreignCertificates(request.getStatus().getCertificateChain(), "the issued chain");
    long jitterSeconds = Math.floorMod(key.csr().hashCode(), MAX_JITTER.toSeconds());
    state.current =
        new Issued(
            new PodCredential(
                key.key(), chain.stream().map(Pem::encode).collect(Collectors.joining())),
            chain.getFirst(),
            Instant.parse(request.getStatus().getBeginRefreshAt()).plusSeconds(jitterSeconds));
    state.lastIssued = MonotonicClock.of(clock).instant();
    state.nextKey = null;
    state.requestName = null;
    return true;
  }

  private Resource<PodCertificateRequest> requests(Pod pod) {
    return client
        .resource(PodCertificateRequest.class)
        .inNamespace(pod.getMetadata().getNamespace());
  }

  private PodCertificateRequest request(
      Pod pod, PodCertificateProjection source, PodKeyRequest key) {
    ObjectMeta meta = pod.getMetadata();
    String nodeName = pod.getSpec().getNodeName();
    Node node =
        objects
            .node(nodeName)
            .orElseThrow(
                () -> new ContainerConfigException("node " + nodeName + " is not registered"));
    ServiceAccount account =
        client
            .resource(ServiceAccount.class)
            .inNamespace(meta.getNamespace())
            .get(Objects.requireNonNullElse(pod.getSpec().getServiceAccountName(), "default"));
    return new PodCertificateRequestBuilder()
        .withNewMetadata()
        .withNamespace(meta.getNamespace())
        .withGenerateName("req-")
        .addNewOwnerReference()
        .withApiVersion("v1")
        .withKind("Pod")
        .withName(meta.getName())
        .withUid(meta.getUid())
        .endOwnerReference()
        .endMetadata()
        .withNewSpec()
        .withSignerName(source.getSignerName())
        .withPodName(meta.getName())
        .withPodUID(meta.getUid())
        .withServiceAccountName(account.getMetadata().getName())
        .withServiceAccountUID(account.getMetadata().getUid())
        .withNodeName(nodeName)
        .withNodeUID(node.getMetadata().getUid())
        .withMaxExpirationSeconds(source.getMaxExpirationSeconds())
        .withUnverifiedUserAnnotations(source.getUserAnnotations())
        .withStubPKCS10Request(key.csr())
        .endSpec()
        .build();
  }

  private static PodKeyRequest generate(String keyType) {
    if (!keyType.startsWith("RSA")) {
      return PodKeyRequest.generate(keyType);
    }
    Future<PodKeyRequest> key = RSA_GENERATOR.submit(() -> PodKeyRequest.generate(keyType));
    try {
      return key.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      key.cancel(false);
      throw interrupted();
    }
  }

  private static ContainerConfigException interrupted() {
    Thread.currentThread().interrupt();
    return new ContainerConfigException("interrupted while waiting for a certificate");
  }
}
