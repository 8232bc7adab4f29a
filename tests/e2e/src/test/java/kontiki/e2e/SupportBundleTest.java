package kontiki.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A support bundle describes a cluster, even without its API server, and has none of its secrets.
 */
@Tag("long")
class SupportBundleTest {
  private static final String OBJECTS =
      """
      apiVersion: v1
      kind: Secret
      metadata: {name: db}
      stringData: {word: planted-data}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: shop, annotations: {note: planted-annotation}}
      spec:
        terminationGracePeriodSeconds: 1
        containers:
        - name: main
          image: kontiki/kubia
          imagePullPolicy: IfNotPresent
          command: [sh, -c, 'echo $A $B planted-argument; sleep 3600']
          env: [{name: A, value: planted-env}, {name: B, valueFrom: {secretKeyRef: {name: db, key: word}}}]
          readinessProbe: {periodSeconds: 1, exec: {command: [sh, -c, 'echo $A $B; exit 1']}}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void hasNoPlantedSecret() throws IOException {
    Host host = testbed.addHost("alpha");
    var cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--jvm-options", "node=-Dword=planted-option");
    cluster.apply(OBJECTS);
    within(
        90, () -> cluster.kubectl("get events").succeeds("probe failed: planted-env \\[redacted]"));

    testbed.step("the cluster is running");
    Map<String, String> files = bundle(host, "running.zip");
    assertThat(files.get("objects/pods.tsv")).contains("default\tshop\t0/1\tRunning");
    assertThat(files.get("objects/events.tsv")).contains("Unhealthy", "Started");
    assertThat(files.get("missing.txt")).isBlank();
    host.kontiki("doctor --bundle /var/lib/running.zip").fails("already exists");

    testbed.step("the API server does not respond");
    Map<String, String> pids = Cluster.componentPids(host);
    host.run("kill", "-STOP", pids.get("supervisor"), pids.get("apiserver")).succeeds();
    files = bundle(host, "down.zip");
    host.run("kill", "-CONT", pids.get("apiserver"), pids.get("supervisor")).succeeds();
    assertThat(files.get("doctor.txt")).containsPattern("FAIL +api-server");
    assertThat(files.get("missing.txt")).startsWith("objects: ");
    cluster.down();
  }

  /** Writes a bundle, checks what every bundle must have and lack, and returns its files. */
  private static Map<String, String> bundle(Host host, String name) throws IOException {
    String file = "/var/lib/" + name;
    Result doctor = host.kontiki("doctor --bundle " + file);
    assertThat(doctor.stderr()).as(doctor::toString).contains("Wrote " + file);
    host.run("stat", "-c", "%a", file).succeeds("^600$");
    byte[] archive = Base64.getMimeDecoder().decode(host.run("base64", file).output());
    Map<String, String> files = new TreeMap<>();
    try (var zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName().split("/", 2)[1], new String(zip.readAllBytes(), UTF_8));
      }
    }
    assertThat(files)
        .containsKeys("cluster.json", "state.json", "log/control-plane.log", "log/kn1-node.log");
    String encoded = Base64.getEncoder().encodeToString("planted-data".getBytes(UTF_8));
    files.forEach((path, text) ->
        assertThat(text).as(path).doesNotContain("planted", encoded, "PRIVATE KEY"));
    return files;
  }
}
