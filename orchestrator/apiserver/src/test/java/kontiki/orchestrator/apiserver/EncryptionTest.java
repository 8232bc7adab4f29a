package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Base64;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.options.EncryptionOptions;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests encryption at rest and the key rotation procedure from the Kubernetes documentation. */
class EncryptionTest {
  private static final String SECRET = "/registry/core/secrets/default/mine";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  private final MemoryStorage store = new MemoryStorage();

  private static String key(String name) {
    byte[] secret = new byte[32];
    secret[0] = (byte) name.hashCode();
    return "{name: " + name + ", secret: " + Base64.getEncoder().encodeToString(secret) + "}";
  }

  private ReloadableConfig<EncryptionSettings> encryption(String keys) throws IOException {
    String text =
        "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n"
            + "resources: [{resources: [secrets], providers: [{aesgcm: {keys: [KEYS]}}]}]\n";
    Path next = Files.writeString(directory.resolve("next"), text.replace("KEYS", keys));
    Path file = directory.resolve("encryption.yaml");
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    EncryptionOptions options = new EncryptionOptions();
    new CommandLine(options)
        .parseArgs(
            "--encryption-provider-config=" + file,
            "--encryption-provider-config-automatic-reload");
    return options.settings();
  }

  private String stored(String key) {
    return new String(store.get(key).entry().value(), StandardCharsets.UTF_8);
  }

  private static void awaitReload(TestClient admin, int times) throws Exception {
    String wanted = "apiserver_encryption_config_controller_automatic_reloads_total";
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (admin
        .text("/metrics")
        .lines()
        .noneMatch(line ->
            line.startsWith(wanted)
                && line.contains("status=\"success\"")
                && line.endsWith(" " + times))) {
      assertThat(System.nanoTime()).as("reloaded by now").isLessThan(deadline);
    }
  }

  @Test
  void encryptsSecretsAndRotatesKey() throws Exception {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    String password =
        Base64.getEncoder().encodeToString("hunter2".getBytes(StandardCharsets.UTF_8));
    try (TestApiServer server =
            TestApiServer.withEncryption(directory, pki, store, encryption(key("old")));
        TestClient admin = new TestClient(server)) {
      KubectlRunner kubectl =
          new KubectlRunner(
              KubectlRunner.all().getLast(),
              server.kubeconfig(CertificateSet.API_SERVER, "admin"),
              directory,
              "default");
      kubectl.run("create", "secret", "generic", "mine", "--from-literal=p=hunter2").ok();
      kubectl.run("create", "configmap", "mine", "--from-literal=p=hunter2").ok();
      assertThat(stored(SECRET)).startsWith("k8s:enc:aesgcm:v1:old:").doesNotContain(password);
      assertThat(stored("/registry/core/configmaps/default/mine")).contains("hunter2");

      encryption(key("new") + ", " + key("old"));
      awaitReload(admin, 1);
      assertThat(kubectl.run("get", "secret", "mine", "-o", "yaml").ok().output())
          .contains(password);
      assertThat(stored(SECRET)).startsWith("k8s:enc:aesgcm:v1:old:");
      String all = kubectl.run("get", "secrets", "-A", "-o", "json").ok().output();
      kubectl.runWithInput(all, "replace", "-f", "-").ok();
      assertThat(stored(SECRET)).startsWith("k8s:enc:aesgcm:v1:new:");
    }
    try (TestApiServer server =
            TestApiServer.withEncryption(directory, pki, store, encryption(key("new")));
        TestClient admin = new TestClient(server)) {
      assertThat(admin.get("/api/v1/namespaces/default/secrets/mine").ok().stringAt("data", "p"))
          .isEqualTo(password);
    }
  }
}
