package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import kontiki.chaos.fault.PeerProxyNetwork;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.kubelet.Kubelet;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.runtime.CgroupManager;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogItemReader;
import kontiki.orchestrator.logs.LogRecord;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Log search through a real API server and a real kubelet, whose container runtime is in memory.
 */
@EnabledIfSystemProperty(
    named = "user.name",
    matches = "root",
    disabledReason = "only root can create cgroups")
class LogSearchWithKubeletTest {
  private static final String IMAGE = "docker.io/kontiki/kubia:latest";
  private static final String PODS = "/api/v1/namespaces/default/pods";
  private static final String LOGS = "/logsearch/v1/namespaces/default/logs";
  private static final String CGROUP = "/kontiki-search-test-" + ProcessHandle.current().pid();

  @TempDir Path directory;

  @Test
  void followsSearchesAndPurgesTheLogsOfADeletedPod() throws Exception {
    CgroupManager cgroups = new CgroupManager(Path.of("/sys/fs/cgroup"));
    try (TestApiServer server =
            TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
        TestClient admin = new TestClient(server);
        HttpsClient https = HttpsClient.create(TestClient.admin(server.pki()));
        ApiClient node =
            ApiClient.connect(
                KubeConfig.load(server.kubeconfig(CertificateSet.API_SERVER_NODE, "kn1-client")));
        Kubelet _ = startKubelet(server.pki(), node, cgroups)) {
      Path log = runPod(admin);
      URI follow = URI.create(server.url() + LOGS + "?follow=true&field=level%3Derror");
      try (InputStream body = https.send(HttpRequest.newBuilder(follow).build()).body()) {
        LogItemReader reader = new LogItemReader(body);
        for (String text :
            List.of("{\"level\":\"error\",\"n\":1}", "{\"level\":\"error\",\"n\":2}")) {
          append(log, "{\"level\":\"info\"}");
          append(log, text);
          assertThat(nextMessage(reader)).isEqualTo(text);
        }
      }

      admin.delete(PODS + "/web-1?gracePeriodSeconds=0").ok();
      String search = LOGS + "?owner=StatefulSet/web&pattern=n.:%5Cd&tailLines=1";
      assertThat(admin.watch(search))
          .filteredOn(item -> !"progress".equals(item.string("type")))
          .extracting(item -> item.string("message", "end"))
          .containsExactly("{\"level\":\"error\",\"n\":2}", "end");

      admin.delete(LOGS + "?pod=web-1&sizeOnly=true").rejected(400);
      assertThat(admin.get(LOGS + "?pod=other&sizeOnly=true").ok().integer("bytes")).isZero();
      assertThat(admin.get(LOGS + "?pod=web-1&sizeOnly=true").ok().integer("bytes")).isPositive();
      assertThat(admin.delete(LOGS + "?pod=web-1").ok().integer("files")).isPositive();
      assertThat(admin.watch(search)).noneMatch(item -> item.has("message"));
    } finally {
      new LinuxMounter().unmountBelow(directory);
      cgroups.remove(CGROUP);
    }
  }

  private Kubelet startKubelet(PkiDirectory pki, ApiClient client, CgroupManager cgroups)
      throws IOException {
    FakeRuntime runtime = new FakeRuntime(InstantSource.system());
    runtime.addImage(IMAGE);
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    Path ca = pki.caCertificate(set);
    return Kubelet.start(
        new KubeletConfig(
            "kn1",
            List.of("127.0.0.1"),
            directory.resolve("kubelet"),
            directory.resolve("logs"),
            PeerProxyNetwork.freePort(),
            List.of("10.96.0.10"),
            "cluster.local",
            "docker.io/kontiki/pause:1",
            CGROUP,
            KubeletSettings.of(JsonObject.of("evictionHard", new JsonObject()))),
        new Kubelet.Dependencies(
            runtime,
            client,
            TlsIdentity.load(pki.certificate(set, "kn1-client"), pki.key(set, "kn1-client"), ca),
            TlsIdentity.load(pki.certificate(set, "kn1"), pki.key(set, "kn1"), ca),
            TlsIdentity.trusting(ca),
            new LinuxMounter(),
            cgroups,
            InstantSource.system()));
  }

  /** Returns the log file of the pod's container. */
  private Path runPod(TestClient admin) throws Exception {
    admin.post("/api/v1/namespaces/default/serviceaccounts", "{'metadata':{'name':'web'}}").ok();
    String pod =
        """
        {'metadata':{'name':'web-1','ownerReferences':
          [{'apiVersion':'apps/v1','kind':'StatefulSet','name':'web','uid':'u','controller':true}]},
         'spec':{'nodeName':'kn1','serviceAccountName':'web','automountServiceAccountToken':false,
          'containers':[{'name':'main','image':'%s','imagePullPolicy':'Never'}]}}
        """;
    String uid = admin.post(PODS, String.format(pod, IMAGE)).ok().stringAt("metadata", "uid");
    admin.await(PODS, event -> "Running".equals(event.at("object", "status", "phase")));
    return directory.resolve("logs/default_web-1_" + uid + "/main/0.log");
  }

  private static void append(Path log, String text) throws IOException {
    Files.writeString(
        log,
        Instant.now() + " stdout F " + text + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private static String nextMessage(LogItemReader reader) throws IOException {
    LogItem item = reader.next();
    return item instanceof LogItem.Progress
        ? nextMessage(reader)
        : item instanceof LogRecord line ? line.message() : item.toString();
  }
}
