package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kontiki simulate} on two real control planes. */
@Tag("long")
class SimulateComparisonTest {
  @TempDir Path directory;

  private static String simulate(int exitCode, TestControlPlane cluster, String... flags)
      throws Exception {
    return simulate(exitCode, cluster.adminKubeconfig(), flags);
  }

  private static String simulate(int exitCode, Path kubeconfig, String... flags) {
    List<String> words = new ArrayList<>(List.of("simulate", "--nodes=2", "--pods=4", "--yes"));
    words.add("--kubeconfig=" + kubeconfig);
    words.addAll(List.of(flags));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(Main.run(out, out, words.toArray(String[]::new))).as("%s", text).isEqualTo(exitCode);
    return text.toString();
  }

  private static String pids(TestControlPlane cluster) {
    return cluster.pids().stream().map(Object::toString).collect(Collectors.joining(","));
  }

  private static byte[] post(ApiClient client, String path, String json) {
    return client.send(ApiRequest.of("POST", path, "application/json", json.getBytes(UTF_8)));
  }

  @Test
  void stopsIfTheUserMayNotWatchPods() throws Exception {
    try (var cluster = new TestControlPlane(directory);
        ApiClient admin = cluster.admin()) {
      String rbac = "/apis/rbac.authorization.k8s.io/v1";
      String accounts = "/api/v1/namespaces/default/serviceaccounts";
      post(admin, accounts, "{\"metadata\": {\"name\": \"no-watch\"}}");
      post(
          admin,
          rbac + "/clusterroles",
          """
          {"metadata": {"name": "no-watch"}, "rules": [
            {"apiGroups": ["*"], "resources": ["*"],
             "verbs": ["get", "list", "create", "update", "patch", "delete", "deletecollection"]},
            {"nonResourceURLs": ["*"], "verbs": ["get"]}]}
          """);
      post(
          admin,
          rbac + "/clusterrolebindings",
          """
          {"metadata": {"name": "no-watch"}, "roleRef": {"kind": "ClusterRole", "name": "no-watch"},
           "subjects": [{"kind": "ServiceAccount", "namespace": "default", "name": "no-watch"}]}
          """);
      String token =
          Json.parseObject(post(admin, accounts + "/no-watch/token", "{}"))
              .stringAt("status", "token");
      Path kubeconfig =
          Files.writeString(
              directory.resolve("no-watch.kubeconfig"),
              """
              current-context: c
              contexts: [{name: c, context: {cluster: c, user: u}}]
              clusters: [{name: c, cluster: {server: "%s", certificate-authority: "%s"}}]
              users: [{name: u, user: {token: %s}}]
              """
                  .formatted(
                      admin.server(),
                      cluster.pki().caCertificate(CertificateSet.API_SERVER),
                      token));
      assertThat(simulate(1, kubeconfig)).contains("error: cannot watch the pods", "forbidden");
    }
  }

  @Test
  void comparesTwoClustersAndStopsBeforeLoadIfOneIsDown() throws Exception {
    try (var first = new TestControlPlane(Files.createDirectory(directory.resolve("first")));
        var second = new TestControlPlane(Files.createDirectory(directory.resolve("second")))) {
      String against = "--against=" + second.adminKubeconfig();
      Path plot = directory.resolve("plot.svg");
      String text =
          simulate(
              0,
              first,
              against,
              "--names=new,old",
              "--rounds=2",
              "--pids=" + pids(first),
              "--against-pids=" + pids(second),
              "--plot=" + plot);
      assertThat(text)
          .containsSubsequence(
              "new, round 1", "old, round 1", "old, round 2", "new, round 2", "round 2 (warm)")
          .containsPattern("CPU ms/pod( +[1-9]\\d*\\.\\d\\d){2} +\\d+\\.\\d\\d\n")
          .doesNotContain("only the API server");
      assertThat(plot).content().contains(">CPU ms/pod<", ">old<");

      second.apiServer().close();
      assertThat(simulate(1, first, against)).startsWith("error: cannot list the nodes of B");

      assertThat(simulate(0, first))
          .startsWith("2 nodes registered")
          .containsPattern("CPU ms/pod +[1-9]")
          .contains("cover only the API server's process");
    }
  }
}
