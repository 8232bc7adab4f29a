package kontiki.orchestrator.controllers.serviceaccount;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import java.time.Duration;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/** Gives every active namespace a {@code default} ServiceAccount. Level-triggered by namespace. */
public final class ServiceAccountController extends Controller {
  private static final String DEFAULT = "default";

  private final Resource<ServiceAccount> accounts = client.resource(ServiceAccount.class);
  private final Store<ServiceAccount> accountStore = cluster.serviceAccounts.store();
  private final Store<Namespace> namespaces = cluster.namespaces.store();

  public ServiceAccountController(ControllerContext context) {
    super("serviceaccount", context);
    addLoop(cluster.namespaces, this::reconcile);
    enqueueChanges(cluster.namespaces);
    cluster.serviceAccounts.handler(
        ResourceHandler.each(account -> queue.add(account.getMetadata().getNamespace())));
  }

  private @Nullable Duration reconcile(String name) {
    boolean active = namespaces.get(name).filter(NamespacePhases::isActive).isPresent();
    if (!active || accountStore.get(name, DEFAULT).isPresent()) {
      return null;
    }
    try {
      accounts.create(
          new ServiceAccountBuilder()
              .withNewMetadata()
              .withName(DEFAULT)
              .withNamespace(name)
              .endMetadata()
              .build());
    } catch (ApiException e) {
      if (!e.isAlreadyExists() && !e.isNamespaceTerminating() && !e.isNotFound()) {
        throw e;
      }
    }
    return null;
  }
}
