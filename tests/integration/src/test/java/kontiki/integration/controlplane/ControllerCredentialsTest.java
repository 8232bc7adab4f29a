package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Watch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Controllers act as their own service accounts, under the default roles of Kubernetes. */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class ControllerCredentialsTest {
  private static final String ACCOUNT = "deployment-controller";
  private static final int WATCH_SECONDS = 120;

  @Test
  void controllerRecreatesItsDeletedServiceAccount(TestControlPlane controlPlane) throws Exception {
    try (ApiClient admin = controlPlane.admin()) {
      Resource<ServiceAccount> accounts =
          admin.resource(ServiceAccount.class).inNamespace("kube-system");
      rollOut(admin, "credentials-before");
      String uid = accounts.get(ACCOUNT).getMetadata().getUid();

      accounts.delete(ACCOUNT, DeleteOptions.DEFAULT);
      rollOut(admin, "credentials-after");

      assertThat(accounts.get(ACCOUNT).getMetadata().getUid()).isNotEqualTo(uid);
    }
  }

  /** Creates a Deployment, waits for its ReplicaSet, and deletes it again. */
  private static void rollOut(ApiClient admin, String name) throws Exception {
    String json =
        """
        {"metadata":{"name":"%1$s","namespace":"default"},"spec":{"replicas":0,
         "selector":{"matchLabels":{"app":"%1$s"}},"template":{"metadata":{"labels":{"app":"%1$s"}},
         "spec":{"containers":[{"name":"c","image":"i"}]}}}}\
        """
            .formatted(name);
    Resource<Deployment> deployments = admin.resource(Deployment.class).inNamespace("default");
    deployments.create(Json.read(json.getBytes(UTF_8), Deployment.class));
    try (Watch<ReplicaSet> watch =
        admin
            .resource(ReplicaSet.class)
            .watch(ListOptions.labels("app=" + name).watchFrom(null, WATCH_SECONDS))) {
      assertThat(watch.next()).isNotNull();
    }
    deployments.delete(name, DeleteOptions.DEFAULT);
  }
}
