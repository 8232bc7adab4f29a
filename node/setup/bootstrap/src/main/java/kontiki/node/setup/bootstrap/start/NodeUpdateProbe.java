package kontiki.node.setup.bootstrap.start;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Finds out whether the API server refuses the write with which a kubelet reports its node as
 * Ready. The requests are dry runs, which pass through admission and change nothing.
 */
record NodeUpdateProbe(ClusterSpec spec, ApiClient api) {
  private static final String NODES = "/api/v1/nodes";

  /** Returns the refusal and what to do about it; nothing if there is none, or no response. */
  Optional<String> refusal(String node) {
    try {
      write(node);
      return Optional.empty();
    } catch (ApiException failure) {
      return isRefusal(failure)
          ? Optional.of(
              "the API server refuses to update node %s: %s. %s"
                  .formatted(node, failure.getMessage(), advice()))
          : Optional.empty();
    }
  }

  private void write(String node) {
    String status = NODES + "/" + node + "/status?dryRun=All";
    try {
      api.send(
          ApiRequest.of("PATCH", status, "application/merge-patch+json", "{}".getBytes(UTF_8)));
    } catch (ApiException failure) {
      if (!failure.isNotFound()) {
        throw failure;
      }
      String created =
          """
          {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "%s"}}\
          """
              .formatted(node);
      api.send(
          ApiRequest.of(
              "POST", NODES + "?dryRun=All", "application/json", created.getBytes(UTF_8)));
    }
  }

  /** A webhook that cannot be called causes 500, and one that denies chooses any client error. */
  private static boolean isRefusal(ApiException failure) {
    return failure.code() == 500
        || (failure.code() >= 400 && !failure.isRetriable() && failure.code() != 409);
  }

  private String advice() {
    String ctl =
        spec.hasControlPlane()
            ? "sudo kontiki ctl --kubeconfig " + spec.layout().adminKubeconfig()
            : "kontiki ctl";
    return "If that names a webhook, repair it or delete its configuration, which '%s get mutatingwebhookconfigurations,validatingwebhookconfigurations' lists"
        .formatted(ctl);
  }
}
