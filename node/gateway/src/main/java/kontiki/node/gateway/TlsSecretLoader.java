package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.base.time.MonotonicClock;
import kontiki.node.gateway.objects.AuthSecrets;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.Store;

/**
 * Loads the TLS Secrets for each build of the routes. It waits briefly for those that are new, so
 * that a host is not published without its certificate. Not thread-safe, except for {@link #close}.
 */
final class TlsSecretLoader implements CertificateCache.Source, AutoCloseable {
  /** Each Secret takes a watch. */
  static final int MAX_PER_NAMESPACE = 1000;

  private static final Duration FIRST_ROUND_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(2);

  private final SecretWatcher watcher;
  private final InstantSource clock;
  private final Map<String, Set<String>> byNamespace = new HashMap<>();
  private Duration timeLeft = FIRST_ROUND_TIMEOUT;

  TlsSecretLoader(SecretWatcher watcher, InstantSource clock) {
    this.watcher = watcher;
    this.clock = MonotonicClock.of(clock);
  }

  /** Loads Secrets in parallel, by {@code namespace/name}. */
  void load(Collection<String> keys) {
    List<String> added = keys.stream().filter(key -> admit(key) && watcher.start(key)).toList();
    try {
      for (String key : added) {
        Instant start = clock.instant();
        watcher.awaitLoaded(key, timeLeft);
        timeLeft = timeLeft.minus(Duration.between(start, clock.instant()));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean admit(String key) {
    Set<String> admitted =
        byNamespace.computeIfAbsent(Store.namespaceOf(key), _ -> new HashSet<>());
    return admitted.contains(key)
        || (admitted.size() < MAX_PER_NAMESPACE && isValid(key) && admitted.add(key));
  }

  /** The Gateway API allows any text as a name, and it would become part of a selector. */
  private static boolean isValid(String key) {
    return Names.dnsSubdomain(Store.nameOf(key)).isEmpty();
  }

  @Override
  public Optional<Secret> find(String key) {
    load(List.of(key));
    return admit(key) && watcher.get(key) instanceof AuthSecrets.State.Loaded loaded
        ? loaded.secret().filter(secret -> "kubernetes.io/tls".equals(secret.getType()))
        : Optional.empty();
  }

  @Override
  public Optional<String> whyUnknown(String key) {
    if (!admit(key)) {
      return Optional.of(
              "the routes may use at most " + MAX_PER_NAMESPACE + " TLS Secrets of a namespace")
          .filter(_ -> isValid(key));
    }
    return watcher.get(key) instanceof AuthSecrets.State.Loading
        ? Optional.of("the API server has not sent it yet: if this lasts, see the gateway's log")
        : Optional.empty();
  }

  /**
   * Stops watching the Secrets that were not asked for since the last call.
   *
   * @return whether any Secret in use was still loading
   */
  boolean endRound() {
    byNamespace.clear();
    timeLeft = ROUND_TIMEOUT;
    return watcher.endRound();
  }

  @Override
  public void close() {
    watcher.close();
  }
}
