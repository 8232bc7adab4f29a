package kontiki.node.kubelet.logexport;

import static kontiki.node.kubelet.runtime.KubeletApiObjectLookup.decode;

import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import kontiki.base.time.Backoff;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceList;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the Secret that configures export. Unlike an informer, it treats 403 as normal: an older
 * or an upstream API server does not let nodes read the Secret. One thread calls {@link #watch},
 * and any thread may call the other methods.
 */
final class ExportSecretWatcher {
  static final String NAMESPACE = "kube-system";
  static final String NAME = "kontiki-log-export";
  static final String KEY = NAMESPACE + "/" + NAME;
  static final Duration FORBIDDEN_DELAY = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(ExportSecretWatcher.class);
  private static final int MIN_WATCH_SECONDS = 300;

  private final Resource<Secret> secrets;
  private final Random random = new Random();
  private final Backoff backoff =
      new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30), random);
  private volatile Optional<Map<String, String>> data = Optional.empty();

  ExportSecretWatcher(ApiClient client) {
    secrets = client.resource(Secret.class).inNamespace(NAMESPACE);
  }

  /** Returns the decoded data that was last seen; empty if there is no Secret. */
  Optional<Map<String, String>> data() {
    return data;
  }

  /** Waits until the Secret exists. */
  synchronized void awaitData() throws InterruptedException {
    while (data.isEmpty()) {
      wait();
    }
  }

  private synchronized void setData(Optional<Map<String, String>> latest) {
    data = latest;
    notifyAll();
  }

  /** Lists and watches until the watch closes, and returns the delay before the next call. */
  Duration watch() {
    ListOptions byName = ListOptions.fields("metadata.name=" + NAME);
    try {
      ResourceList<Secret> list = secrets.list(byName);
      setData(list.items().stream().findFirst().map(KubeletApiObjectLookup::decode));
      int seconds = MIN_WATCH_SECONDS + random.nextInt(MIN_WATCH_SECONDS);
      try (Watch<Secret> watch = secrets.watch(byName.watchFrom(list.resourceVersion(), seconds))) {
        backoff.reset();
        for (WatchEvent<Secret> event = watch.next(); event != null; event = watch.next()) {
          switch (event.type()) {
            case ADDED, MODIFIED -> setData(Optional.of(decode(event.object())));
            case DELETED -> setData(Optional.empty());
            case BOOKMARK -> {}
          }
        }
      }
    } catch (ApiException failure) {
      LOG.debug("secret={} event=watch-failed code={}", KEY, failure.code());
      if (failure.isForbidden()) {
        return FORBIDDEN_DELAY;
      }
    }
    return backoff.next();
  }
}
