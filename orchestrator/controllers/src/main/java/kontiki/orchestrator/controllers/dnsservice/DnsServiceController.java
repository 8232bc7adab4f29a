package kontiki.orchestrator.controllers.dnsservice;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.time.Duration;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that the {@code kube-dns} Service exists in {@code kube-system}, as kubeadm creates it.
 * The Service reserves the IP on which every node serves DNS and makes it visible to users and
 * tools. An existing Service is never modified. Pods labelled {@code k8s-app=kube-dns} take over
 * from the nodes.
 */
public final class DnsServiceController extends Controller {
  private static final String NAMESPACE = "kube-system";
  private static final String NAME = "kube-dns";
  private static final int PORT = 53;

  private final Resource<Service> services = client.resource(Service.class);
  private final Store<Service> store = cluster.services.store();
  private final String address;

  /** Creates a controller for a Service with this cluster IP. */
  public DnsServiceController(ControllerContext context, String address) {
    super("dns-service", context);
    this.address = address;
    addLoop(this::reconcile);
    enqueueChanges(
        cluster.namespaces, namespace -> Store.key(namespace).equals(NAMESPACE), _ -> NAME);
    enqueueChanges(
        cluster.services, service -> Store.key(service).equals(NAMESPACE + "/" + NAME), _ -> NAME);
  }

  private @Nullable Duration reconcile(String name) {
    if (store.get(NAMESPACE, name).isEmpty()) {
      Runnable create = () -> ApiCalls.createIfAbsent(services, buildService());
      // There is no Service to carry the event, so its namespace does.
      cluster
          .namespaces
          .store()
          .get(NAMESPACE)
          .ifPresentOrElse(namespace -> reportingFailuresOn(namespace, create), create);
    }
    return null;
  }

  private Service buildService() {
    return new ServiceBuilder()
        .withNewMetadata()
        .withName(NAME)
        .withNamespace(NAMESPACE)
        .addToLabels("k8s-app", NAME)
        .addToLabels("kubernetes.io/cluster-service", "true")
        .addToLabels("kubernetes.io/name", "KubeDNS")
        .endMetadata()
        .withNewSpec()
        .withClusterIP(address)
        .addToSelector("k8s-app", NAME)
        .addNewPort()
        .withName("dns")
        .withProtocol("UDP")
        .withPort(PORT)
        .endPort()
        .addNewPort()
        .withName("dns-tcp")
        .withProtocol("TCP")
        .withPort(PORT)
        .endPort()
        .endSpec()
        .build();
  }
}
