package kontiki.orchestrator.controllers.serviceaccount;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Namespace;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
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

  private final Resource<ConfigMap> configMaps = client.resource(ConfigMap.class);
  private final Store<ConfigMap> configMapStore = cluster.configMaps.store();
  private final Store<Namespace> namespaces = cluster.namespaces.store();
  private final RootCaBundle certificates;

  /** Creates a publisher for this CA bundle, including later updates to it. */
  public RootCaPublisher(ControllerContext context, RootCaBundle certificates) {
    super("root-ca-certificate-publisher", context);
    this.certificates = certificates;
    addLoop(cluster.namespaces, this::reconcile);
    enqueueChanges(cluster.namespaces);
    enqueueChanges(
        cluster.configMaps,
        map -> NAME.equals(map.getMetadata().getName()),
        map -> map.getMetadata().getNamespace());
    certificates.onChange(() -> namespaces.list().forEach(this::enqueue));
  }

  private @Nullable Duration reconcile(String name) {
    if (namespaces.get(name).filter(NamespacePhases::isActive).isEmpty()) {
      return null;
    }
    Map<String, String> data = Map.of("ca.crt", certificates.pem());
    Optional<ConfigMap> found = configMapStore.get(name, NAME);
    if (found
        .filter(map -> data.equals(map.getData()) && annotations(map).containsKey(DESCRIPTION))
        .isPresent()) {
      return null;
    }
    try {
      if (found.isPresent()) {
        configMaps.update(
            new ConfigMapBuilder(found.get())
                .editMetadata()
                .addToAnnotations(DESCRIPTION, DESCRIPTION_TEXT)
                .endMetadata()
                .withData(data)
                .build());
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
