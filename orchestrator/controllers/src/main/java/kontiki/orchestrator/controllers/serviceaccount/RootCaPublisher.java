package kontiki.orchestrator.controllers.serviceaccount;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Namespace;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the {@code kube-root-ca.crt} ConfigMap in every namespace, so that pods can verify the
 * API server's certificate. Level-triggered by namespace name.
 */
public final class RootCaPublisher extends Controller {
  static final String NAME = "kube-root-ca.crt";

  private static final String DESCRIPTION = "kubernetes.io/description";
  private static final String DESCRIPTION_TEXT =
      "Contains a CA bundle that can be used to verify the kube-apiserver when using internal"
          + " endpoints such as the internal service IP or kubernetes.default.svc. No other usage"
          + " is guaranteed across distributions of Kubernetes clusters.";

  private final Resource<ConfigMap> configMaps;
  private final Store<ConfigMap> configMapStore;
  private final Store<Namespace> namespaces;
  private final RootCaBundle certificates;
  private final WorkQueue<String> queue;

  /** Creates a publisher for this CA bundle, including later updates to it. */
  public RootCaPublisher(ControllerContext context, RootCaBundle certificates) {
    super("root-ca-certificate-publisher", context);
    this.configMaps = context.client().resource(ConfigMap.class);
    this.configMapStore = context.cluster().configMaps.store();
    this.namespaces = context.cluster().namespaces.store();
    this.certificates = certificates;
    this.queue = new WorkQueue<>(clock);
    addLoop(context.loop(name(), context.cluster().namespaces, queue, this::reconcile));
    context
        .cluster()
        .namespaces
        .handler(ResourceHandler.each(namespace -> queue.add(namespace.getMetadata().getName())));
    context
        .cluster()
        .configMaps
        .handler(
            ResourceHandler.each(map -> {
              if (NAME.equals(map.getMetadata().getName())) {
                queue.add(map.getMetadata().getNamespace());
              }
            }));
    certificates.onChange(
        () -> namespaces.list().forEach(namespace -> queue.add(namespace.getMetadata().getName())));
  }

  private @Nullable Duration reconcile(String name) {
    if (namespaces.get(name).filter(NamespacePhases::isActive).isEmpty()) {
      return null;
    }
    Map<String, String> data = Map.of("ca.crt", certificates.pem());
    Optional<ConfigMap> found = configMapStore.get(name, NAME);
    if (found.filter(map -> data.equals(map.getData())).isPresent()) {
      return null;
    }
    try {
      if (found.isPresent()) {
        configMaps.update(new ConfigMapBuilder(found.get()).withData(data).build());
      } else {
        configMaps.create(buildConfigMap(name, data));
      }
    } catch (ApiException e) {
      if (!e.isAlreadyExists() && !e.isNamespaceTerminating() && !e.isNotFound()) {
        throw e;
      }
    }
    return null;
  }

  private static ConfigMap buildConfigMap(String namespace, Map<String, String> data) {
    return new ConfigMapBuilder()
        .withNewMetadata()
        .withName(NAME)
        .withNamespace(namespace)
        .addToAnnotations(DESCRIPTION, DESCRIPTION_TEXT)
        .endMetadata()
        .withData(data)
        .build();
  }
}
