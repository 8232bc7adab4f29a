package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import kontiki.node.gateway.objects.AuthSecrets;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Store;

/**
 * Watches each Secret that is asked for by its name, because the gateway may read only those that
 * its routes refer to. Not thread-safe, except for {@link #close}.
 */
final class SecretWatcher implements AuthSecrets, AutoCloseable {
  private final ApiClient api;
  private final InstantSource clock;
  private final UnaryOperator<Informer<Secret>> configure;
  private final Map<String, Informer<Secret>> informers = new ConcurrentHashMap<>();
  private final Set<String> used = new HashSet<>();
  private boolean isLoading;

  /**
   * @param configure adds the handlers to each informer
   */
  SecretWatcher(ApiClient api, InstantSource clock, UnaryOperator<Informer<Secret>> configure) {
    this.api = api;
    this.clock = clock;
    this.configure = configure;
  }

  @Override
  public State get(String key) {
    used.add(key);
    Informer<Secret> informer = informers.computeIfAbsent(key, this::watch);
    if (informer.hasSynced()) {
      return new State.Loaded(informer.store().get(key));
    }
    isLoading = true;
    return new State.Loading();
  }

  /** Starts to watch a Secret. Returns false if it is watched already. */
  boolean start(String key) {
    used.add(key);
    boolean isNew = !informers.containsKey(key);
    informers.computeIfAbsent(key, this::watch);
    return isNew;
  }

  /** Waits until a Secret that was asked for has been loaded, or the timeout has passed. */
  void awaitLoaded(String key, Duration timeout) throws InterruptedException {
    Objects.requireNonNull(informers.get(key)).awaitSync(timeout);
  }

  private Informer<Secret> watch(String key) {
    return configure
        .apply(
            new Informer<>(
                api.resource(Secret.class).inNamespace(Store.namespaceOf(key)),
                ListOptions.fields("metadata.name=" + Store.nameOf(key)),
                clock,
                RandomGenerator.getDefault()))
        .start();
  }

  /**
   * Stops watching the Secrets that were not asked for since the last call.
   *
   * @return whether any Secret in use was still loading
   */
  boolean endRound() {
    informers.forEach((key, informer) -> {
      if (!used.contains(key)) {
        informers.remove(key);
        informer.close();
      }
    });
    used.clear();
    boolean wasLoading = isLoading;
    isLoading = false;
    return wasLoading;
  }

  @Override
  public void close() {
    informers.values().forEach(Informer::close);
  }
}
