package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import kontiki.node.gateway.objects.IngressProblem;
import kontiki.node.gateway.objects.ObjectProblem;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the CA certificates of the ConfigMaps in use. It polls them, because a watch would hold
 * every ConfigMap of the cluster in memory. Thread-safe.
 */
public final class GatewayCaBundlePoller implements AutoCloseable {
  static final int MAX_BYTES = 256 << 10;

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(GatewayCaBundlePoller.class);

  /** The data of a ConfigMap, and whether it consists of certificates. */
  private record Content(String pem, boolean isValid, Optional<String> uid) {
    static final Content NONE = new Content("", false, Optional.empty());
  }

  private final ApiClient api;
  private final Runnable onChange;
  private final WorkLoop<String> loop;
  private final Map<String, Content> contents = new ConcurrentHashMap<>();

  /** Calls {@code onChange} when a poll finds a change. */
  public GatewayCaBundlePoller(ApiClient api, InstantSource clock, Runnable onChange) {
    this.api = api;
    this.onChange = onChange;
    this.loop = new WorkLoop<>("gateway-cas", new WorkQueue<>(clock), this::poll);
  }

  public void start() {
    loop.start(1);
  }

  /** Processes one due item, for use instead of {@link #start}. Returns false if none is due. */
  boolean step() throws InterruptedException {
    return loop.step();
  }

  /** Returns the PEM of each usable ConfigMap, by {@code namespace/name}. */
  public Map<String, String> certificates() {
    return contents.entrySet().stream()
        .filter(entry -> entry.getValue().isValid)
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().pem));
  }

  /** Returns a problem for each ConfigMap that exists but cannot be used. */
  public List<ObjectProblem> problems() {
    return contents.entrySet().stream()
        .filter(entry -> !entry.getValue().isValid && entry.getValue().uid.isPresent())
        .map(entry ->
            new ObjectProblem(
                new ConfigMapBuilder()
                    .withNewMetadata()
                    .withNamespace(Store.namespaceOf(entry.getKey()))
                    .withName(Store.nameOf(entry.getKey()))
                    .withUid(entry.getValue().uid.orElseThrow())
                    .endMetadata()
                    .build(),
                IngressProblem.Reason.INVALID_CERTIFICATE,
                "The gateway cannot use these CAs. The key %s must have PEM certificates of at most %d bytes"
                    .formatted(CaBundleResolver.KEY, MAX_BYTES)))
        .toList();
  }

  /**
   * Replaces the set of polled ConfigMaps, and reads the new ones immediately.
   *
   * @return whether {@link #certificates} gained entries
   */
  public boolean track(Set<String> keys) {
    contents.keySet().retainAll(keys);
    boolean hasMore = false;
    for (String key : keys) {
      if (!contents.containsKey(key)) {
        Content content = read(key, Content.NONE);
        contents.put(key, content);
        hasMore |= content.isValid;
        loop.queue().addAfter(key, POLL_INTERVAL);
      }
    }
    return hasMore;
  }

  private @Nullable Duration poll(String key) {
    Content before = contents.get(key);
    if (before == null) {
      return null;
    }
    Content now = read(key, before);
    if (!now.equals(before) && contents.replace(key, before, now)) {
      onChange.run();
    }
    return POLL_INTERVAL;
  }

  private Content read(String key, Content before) {
    // The Gateway API allows any text as a name, and it would become part of a URL.
    if (!Names.dnsSubdomain(Store.nameOf(key)).isEmpty()) {
      return Content.NONE;
    }
    try {
      Optional<ConfigMap> map =
          api.resource(ConfigMap.class).inNamespace(Store.namespaceOf(key)).find(Store.nameOf(key));
      String pem = map.flatMap(GatewayCaBundlePoller::pem).orElse("");
      return new Content(
          pem,
          pem.equals(before.pem) ? before.isValid : isValid(key, pem),
          map.map(one -> one.getMetadata().getUid()));
    } catch (ApiException failure) {
      LOG.warn("cannot read CAs, will retry configMap={} reason=\"{}\"", key, failure.getMessage());
      return before;
    }
  }

  /** Returns the CA certificates of a ConfigMap, or empty if they cannot be used. */
  public static Optional<String> validPem(ConfigMap map) {
    return pem(map).filter(pem -> isValid(Store.key(map), pem));
  }

  private static Optional<String> pem(ConfigMap map) {
    return Optional.ofNullable(map.getData())
        .map(data -> data.get(CaBundleResolver.KEY))
        .filter(text -> text.length() <= MAX_BYTES);
  }

  private static boolean isValid(String key, String pem) {
    try {
      return !Pem.foreignCertificates(pem, key).isEmpty();
    } catch (PkiException invalid) {
      LOG.warn("invalid CAs configMap={} reason=\"{}\"", key, invalid.getMessage());
      return false;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
