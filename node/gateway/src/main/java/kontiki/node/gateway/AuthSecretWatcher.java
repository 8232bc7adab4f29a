package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.Secret;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import kontiki.node.gateway.objects.AuthSecrets;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;

/**
 * Watches each Secret that an Ingress references for basic authentication, so that the gateway need
 * not cache all Secrets of the cluster. Not thread-safe, except for {@link #close}.
 */
final class AuthSecretWatcher implements AuthSecrets, AutoCloseable {
  private final ApiClient api;
  private final InstantSource clock;
  private final Runnable onChange;
  private final Map<String, Informer<Secret>> informers = new ConcurrentHashMap<>();
  private final Set<String> used = new HashSet<>();
  private boolean isLoading;

  AuthSecretWatcher(ApiClient api, InstantSource clock, Runnable onChange) {
    this.api = api;
    this.clock = clock;
    this.onChange = onChange;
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

  private Informer<Secret> watch(String key) {
    return new Informer<>(
            api.resource(Secret.class).inNamespace(Store.namespaceOf(key)),
            ListOptions.fields("metadata.name=" + Store.nameOf(key)),
            clock,
            RandomGenerator.getDefault())
        .handler(ResourceHandler.each(secret -> onChange.run()))
        .start();
  }

  /**
   * Stops watching the Secrets that no Ingress has used since the last call.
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
