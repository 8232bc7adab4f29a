package kontiki.integration.controlplane;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.chaos.fault.PeerProxyNetwork;
import kontiki.node.host.Main;
import kontiki.orchestrator.client.Pods;
import kontiki.tests.support.ProcessImage;

/** Runs a whole control plane in one process, until it has scheduled the pod of a Deployment. */
final class ComponentTraining implements ProcessImage.Training {
  private static final String DEPLOYMENT =
      """
      {metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {
        metadata: {labels: {app: web}},
        spec: {containers: [{name: c, image: i}], tolerations: [{operator: Exists}]}}}}
      """;

  @Override
  public void run(List<String> recording, List<String> plain, Path directory)
      throws IOException, InterruptedException {
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty())) {
      String store = "https://127.0.0.1:" + PeerProxyNetwork.freePort();
      List<String> command = new ArrayList<>(recording);
      command.addAll(List.of(Main.class.getName(), "together"));
      command.addAll(SingleMemberFlags.flags(directory.resolve("store"), plane.pki));
      command.replaceAll(word -> word.replaceFirst("(?<=^--listen-client-urls=).*", store));
      command.add("+");
      command.addAll(plane.apiServerFlags(store));
      for (String component : List.of("controllers", "scheduler")) {
        command.addAll(
            List.of(
                "+", component, "--kubeconfig=" + plane.kubeconfig(component), "--secure-port=0"));
      }
      try (var process = ComponentProcess.launch(directory, "together", "info", command)) {
        plane.awaitApiServer();
        plane.node("node", "");
        plane.create(Deployment.class, DEPLOYMENT);
        FederationCluster.await(
            "a scheduled pod",
            () -> plane.list(Pod.class).stream().anyMatch(pod -> !Pods.nodeName(pod).isEmpty()));
        process.terminate();
      }
    }
  }
}
