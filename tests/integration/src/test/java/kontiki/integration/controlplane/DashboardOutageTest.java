package kontiki.integration.controlplane;

import static kontiki.integration.controlplane.DashboardListsTest.await;
import static kontiki.integration.controlplane.DashboardListsTest.delete;
import static kontiki.integration.controlplane.DashboardListsTest.names;
import static kontiki.integration.controlplane.DashboardListsTest.namespace;
import static kontiki.integration.controlplane.DashboardListsTest.post;
import static kontiki.integration.controlplane.DashboardListsTest.viewer;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard while its API server and its datastore fail. */
@Tag("long")
class DashboardOutageTest {
  private static void raiseAlarm(PkiDirectory pki, String url) {
    CertificateSet set = CertificateSet.STORE_CLIENT;
    ManagedChannel channel =
        GrpcChannels.open(
            List.of(URI.create(url)),
            TlsIdentity.load(
                pki.certificate(set, "kv"), pki.key(set, "kv"), pki.caCertificate(set)));
    try {
      var member = MaintenanceGrpc.newBlockingStub(channel);
      long id = member.status(StatusRequest.getDefaultInstance()).getHeader().getMemberId();
      var _ =
          member.alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setAlarm(AlarmType.NOSPACE)
                  .setMemberID(id)
                  .build());
    } finally {
      channel.shutdownNow();
    }
  }

  private static List<String> failedChecks(DashboardClient client) {
    return client.get("control-plane").objects("checks").stream()
        .filter(check -> !check.bool("ok"))
        .map(check -> check.string("name"))
        .toList();
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Test
  void keepsTheRowsWhileTheApiServerIsDown(@TempDir Path directory) throws Exception {
    var member = new ClusterPlan.Member(SingleMemberFlags.NAME, List.of("127.0.0.1"));
    PkiDirectory pki =
        PkiDirectory.create(
            directory.resolve("pki"),
            ClusterPlan.of(List.of(member), List.of(), List.of()),
            InstantSource.system());
    String storeUrl = "https://127.0.0.1:" + freePort();
    List<String> storeFlags =
        SingleMemberFlags.flags(directory.resolve("store"), pki).stream()
            .map(flag -> flag.replaceFirst("client-urls=.*", "client-urls=" + storeUrl))
            .toList();
    int port = freePort();
    List<String> flags =
        TestControlPlane.apiServerFlags(pki, storeUrl).stream()
            .filter(flag -> !flag.contains("encryption"))
            .map(flag -> flag.replace("secure-port=0", "secure-port=" + port))
            .toList();
    KubeConfig config =
        KubeConfig.of(
            "c",
            "admin",
            "https://127.0.0.1:" + port,
            Files.readString(pki.caCertificate(CertificateSet.API_SERVER)),
            Files.readString(pki.certificate(CertificateSet.API_SERVER, "admin")),
            Files.readString(pki.key(CertificateSet.API_SERVER, "admin")));
    Deque<ComponentProcess> running = new ArrayDeque<>();
    try (var api = new CtlApiConnection(config, "")) {
      running.add(ComponentProcess.start(directory, "info", storeFlags));
      running.add(ComponentProcess.start(directory, "info", flags));
      running.getLast().port("ready addresses=");
      String path = namespace(api, "team") + "/configmaps";
      post(api, path, "{'metadata':{'name':'before'}}");
      try (var client =
              new DashboardClient(viewer(api, config, pki, "team"), false, InstantSource.system());
          var operator = new DashboardClient(config, false, InstantSource.system())) {
        String query = "resource=configmaps&namespace=team";
        await(() -> names(client, query), List.of("before"));

        running.removeLast().close();
        await(() -> client.get("list?" + query).has("disconnectedSince"), true);
        assertThat(names(client, query)).containsExactly("before");
        await(() -> names(client, "resource=pods&namespace=team"), ApiException.UNREACHABLE);

        running.add(ComponentProcess.start(directory, "info", flags));
        await(() -> post(api, path, "{'metadata':{'name':'after'}}").string("kind"), "ConfigMap");
        await(() -> names(client, query), List.of("after", "before"));
        assertThat(client.get("list?" + query).has("disconnectedSince")).isFalse();

        delete(api, "/apis/rbac.authorization.k8s.io/v1/namespaces/team/rolebindings/r");
        await(() -> names(client, query), "Forbidden");

        post(
            api,
            "/api/v1/namespaces/kube-system/configmaps",
            "{'metadata':{'name':'kontiki-backups'},'data':{'last-success':'60'}}");
        await(
            () -> operator.get("control-plane").stringAt("backup", "lastSuccess"),
            "1970-01-01T00:01:00Z");
        JsonObject status = operator.get("control-plane").objects("members").getFirst();
        assertThat(status.string("endpoint")).isEqualTo(storeUrl);
        assertThat(status.bool("leader")).isTrue();
        assertThat(status.integer("sizeBytes", 0))
            .isPositive()
            .isLessThan(status.integer("quotaBytes", 0));

        raiseAlarm(pki, storeUrl);
        await(
            () -> operator.get("control-plane").objects("members").getFirst().strings("alarms"),
            List.of("NOSPACE"));

        running.removeFirst().close();
        await(() -> operator.get("control-plane").objects("members").getFirst().has("error"), true);
        assertThat(operator.get("control-plane").objects("unavailable")).isEmpty();
        await(() -> failedChecks(operator), List.of("etcd"));

        running.addFirst(ComponentProcess.start(directory, "info", storeFlags));
        await(() -> failedChecks(operator), List.of());
      }
    } finally {
      running.forEach(ComponentProcess::close);
    }
  }
}
