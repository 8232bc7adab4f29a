package kontiki.orchestrator.junit.example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import kontiki.orchestrator.junit.KontikiCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DeploymentTest {
  @RegisterExtension static final KontikiCluster cluster = KontikiCluster.create().withNodes(1);

  @Test
  void becomesAvailable() {
    String manifest =
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: 2
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: nginx}]}
        """;
    Config config = Config.fromKubeconfig(cluster.kubeconfig());
    try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
      client.resource(manifest).create();
      client.apps().deployments().withName("web").waitUntilReady(60, SECONDS);
      assertEquals(2, client.pods().list().getItems().size());
    }
  }
}
