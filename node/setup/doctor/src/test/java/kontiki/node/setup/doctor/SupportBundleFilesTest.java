package kontiki.node.setup.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import kontiki.node.setup.host.registry.RegistrySettings;
import kontiki.node.setup.host.registry.RegistrySettings.Kind;
import kontiki.node.setup.host.registry.RegistrySettingsStore;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes bundles of a stopped worker, which contacts a server only with a test's kubeconfig. */
class SupportBundleFilesTest {
  @TempDir private Path directory;
  private ClusterSpec spec;
  private ClusterDataDirLayout layout;

  @BeforeEach
  void createDataDirectory() throws IOException {
    spec =
        new ClusterSpec(
            "id", "m", directory.resolve("data"), 0, 1, ProcessMode.SHARED, Optional.empty());
    layout = spec.layout();
    Files.createDirectories(layout.logs());
    Files.createDirectories(layout.pki());
    spec.write(layout.spec());
  }

  private Map<String, String> bundle() throws IOException {
    return bundle(Optional.empty());
  }

  private Map<String, String> bundle(Optional<KubeConfig> kubeconfig) throws IOException {
    Path file = directory.resolve("bundle.zip");
    new SupportBundle(layout.root()).write(file, "ok", kubeconfig);
    Map<String, String> files = new TreeMap<>();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        files.put(
            entry.getName().split("/", 2)[1],
            new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    return files;
  }

  @Test
  void leavesOutPlantedSecrets() throws IOException {
    spec.withArguments(ComponentArguments.NONE.with("kubelet", List.of("node-labels=planted")))
        .write(layout.spec());
    new RegistrySettingsStore(layout)
        .changeHost(
            RegistrySettings.NONE
                .with(Kind.CREDENTIALS, "registry.example", "me:planted-registry")
                .with(Kind.PROXY, "HTTPS_PROXY", "http://me:planted-proxy@proxy.example:3128"));
    String header = Base64.getEncoder().encodeToString("me:planted-registry".getBytes(UTF_8));
    Files.writeString(
        layout.log("kn1/containerd"), "sent planted-registry, planted-proxy and " + header);
    for (String name :
        List.of("backups/a.log", "backup.json", "log/backup.log", "log/audit.log", "pki/a.key")) {
      Path file = layout.root().resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, "planted");
    }
    Files.createSymbolicLink(layout.log("kn1/node"), layout.pki().resolve("a.key"));

    Map<String, String> files = bundle();

    assertThat(files.toString()).doesNotContain("planted", header, "backup");
    assertThat(files)
        .containsEntry("log/kn1-containerd.log", "sent [redacted], [redacted] and [redacted]");
    assertThat(files.get("cluster.json")).contains("node-labels");
    assertThat(files.get("missing.txt")).contains("objects: ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-----BEGIN EC PRIVATE KEY-----\nMHplanted\n-----END EC PRIVATE KEY-----",
        "key \"-----BEGIN PRIVATE KEY-----\\nMHplanted\\n-----END PRIVATE KEY-----\"",
        "MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQplanted0123456",
        "rejected eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhIn0.planted",
        "joining with abcdef.planted012345678",
        "cannot reach https://me:pl@nt:planted@example.com/v2",
        "GET https://example.com/a?X-Amz-Signature=planted failed",
        "Authorization: Basic planted",
        "{\"password\":\"a planted\"}",
        "msg=\"{\\\"token\\\":\\\"planted\\\"}\"",
        "AWS_SECRET_ACCESS_KEY=planted",
        "client-key-data: planted",
        "error=\"exec: \\\"db -p planted\\\": executable file not found in $PATH: unknown\"",
        "exec: \"/db \\\"planted\": stat /db \"planted: no such file or directory",
        "exec: \"an error that is cut off planted",
        "executable file `db -p planted` not found in $PATH"
      })
  void redactsCredentialsInLogs(String line) throws IOException {
    Files.writeString(layout.log("supervisor"), "before\n" + line + "\n[after]\n");

    assertThat(bundle().get("log/supervisor.log"))
        .doesNotContain("planted")
        .startsWith("before\n")
        .endsWith("[after]\n");
  }

  @Test
  void keepsTheEndOfLargeLogsUpToTheLimit() throws IOException {
    spec = spec.withNodes(17);
    spec.write(layout.spec());
    String log = "first\n" + "#########\n".repeat(SupportBundle.MAX_FILE_BYTES / 9) + "last\n";
    for (LocalNode node : spec.localNodes()) {
      Files.writeString(layout.log(node.name() + "/node"), log);
      Files.writeString(layout.log(node.name() + "/containerd"), log);
    }

    Map<String, String> files = bundle();

    assertThat(files.get("log/kn1-node.log"))
        .startsWith("#########\n")
        .endsWith("last\n")
        .hasSizeLessThanOrEqualTo(SupportBundle.MAX_FILE_BYTES);
    assertThat(files.values().stream().mapToInt(String::length).sum())
        .isLessThanOrEqualTo(SupportBundle.MAX_TOTAL_BYTES);
    assertThat(files.get("missing.txt")).contains("log/kn17-node.log: the archive is full");
  }

  private static JsonObject event(String namespace, int second, String message) {
    JsonObject metadata =
        JsonObject.of("namespace", namespace, "name", "e" + second)
            .put("creationTimestamp", Instant.ofEpochSecond(second).toString());
    return JsonObject.of("cells", JsonArray.copyOf(List.of("Failed", message)))
        .put("object", JsonObject.of("metadata", metadata));
  }

  /** Writes a bundle of a server that lists these events in pages of 100. */
  private Map<String, String> bundleWithEvents(List<JsonObject> events) throws IOException {
    HttpHandler tables =
        exchange -> {
          JsonObject page =
              Json.parseObject(
                  "{\"columnDefinitions\":[{\"name\":\"Reason\"},{\"name\":\"Message\"}]}");
          if (exchange.path().endsWith("/events")) {
            int from = Integer.parseInt("0" + exchange.query("continue").orElse(""));
            int to = Math.min(from + 100, events.size());
            page.put("rows", JsonArray.copyOf(events.subList(from, to)))
                .put("metadata", JsonObject.of("continue", to < events.size() ? "" + to : ""));
          }
          exchange.respond(200, Headers.of("content-type", "application/json"), Json.write(page));
        };
    var pair =
        SelfSignedCertificates.generate(
            CertificateSet.API_SERVER, List.of("127.0.0.1"), Instant.now());
    String chain = pair.certificates();
    try (TlsServer server =
        TlsServer.builder()
            .listen(new InetSocketAddress("127.0.0.1", 0))
            .identity(TlsIdentity.ofPem(chain, pair.key(), chain))
            .clientAuth(TlsServer.ClientAuth.NONE)
            .http(tables)
            .start()) {
      String url = "https://127.0.0.1:" + server.addresses().getFirst().getPort();
      return bundle(Optional.of(KubeConfig.of("a", "a", url, chain, chain, pair.key())));
    }
  }

  @Test
  void aNoisyNamespaceLosesOnlyItsOwnOldestEvents() throws IOException {
    List<JsonObject> events = new ArrayList<>();
    for (int second = 400; second > 0; second--) {
      events.add(event("a", second, "at " + second + " " + "\u00e9 \u00e9\u00e9".repeat(800)));
    }
    events.add(event("kube-system", 0, "quiet"));

    Map<String, String> files = bundleWithEvents(events);

    assertThat(files.get("objects/events.tsv"))
        .startsWith("Namespace\tReason\tMessage\na\tFailed\tat 400 ")
        .endsWith("kube-system\tFailed\tquiet\n")
        .doesNotContain("\tat 1 ");
    assertThat(files.get("missing.txt")).containsPattern("events.tsv: rows .*\\{a=\\d+}");
  }

  @Test
  void keepsUsersTextAsText() throws IOException {
    Files.writeString(layout.log("supervisor"), "a\u001b[2J\r\tb\n");
    Map<String, String> files =
        bundleWithEvents(
            Stream.of(
                    " =1+1",
                    "\"=1\"",
                    "@a",
                    "a\u001b[2J\u009b\u202e\tb",
                    "exec: \"/a\": stat /a\nplanted: permission denied")
                .map(message -> event("a", 0, message))
                .toList());

    assertThat(files.get("objects/events.tsv").lines().skip(1).map(line -> line.split("\t", 3)[2]))
        .containsExactly(
            "'=1+1", "'\"=1\"", "'@a", "a?[2J?? b", "exec: \"[redacted]\": permission denied");
    assertThat(files).containsEntry("log/supervisor.log", "a?[2J?\tb\n");
  }
}
