package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.SecretCipher;

/**
 * The Secret through which all control planes share the {@link BackupSettings}. The passphrase
 * opens every CA key, so the Secret is encrypted with a key derived from the service account key,
 * which only control planes have. Stateless.
 */
public record BackupSettingsSecret(Host host, ClusterDataDirLayout layout, ClusterApi api) {
  private static final String NAME = "kontiki-backup-settings";

  public BackupSettings read() throws IOException {
    Optional<JsonObject> secret = api.find(SystemObjects.SECRETS, NAME);
    return secret.isEmpty() ? BackupSettings.DEFAULT : parse(secret.get(), cipher());
  }

  public void write(BackupSettings settings) throws IOException {
    SystemObjects.writeSecret(api, NAME, settings, cipher());
  }

  /** Encrypts the settings that a release before 2.0.0 stored. A concurrent change is kept. */
  public void encryptIfClear() throws IOException {
    Optional<JsonObject> secret = api.find(SystemObjects.SECRETS, NAME);
    if (secret.isEmpty()) {
      return;
    }
    SecretCipher cipher = cipher();
    if (SystemObjects.decrypt(secret.get(), cipher).isEmpty()) {
      JsonObject data = SystemObjects.encrypt(parse(secret.get(), cipher), cipher);
      NodeTaskChannel.deleteClearTasks(api);
      SystemObjects.mergeIfUnchanged(
          api, SystemObjects.SECRETS, secret.get(), JsonObject.of("data", data));
    }
  }

  private static BackupSettings parse(JsonObject secret, SecretCipher cipher) throws IOException {
    try {
      byte[] json =
          SystemObjects.decrypt(secret, cipher)
              .orElseGet(() ->
                  Base64.getDecoder().decode(secret.stringOrEmpty("data", SystemObjects.KEY)));
      return Json.read(json, BackupSettings.class);
    } catch (IllegalArgumentException invalid) {
      // The parser's message could quote a password.
      throw new IOException(
          "the Secret kube-system/%s is damaged, or from another cluster: delete it, and run '%s backup configure'"
              .formatted(NAME, ProgramName.NAME));
    }
  }

  private SecretCipher cipher() throws IOException {
    Path file = PkiDirectory.serviceAccountKey(layout.pki());
    byte[] pem =
        host.read(file)
            .orElseThrow(() ->
                new IOException(
                    file
                        + " is missing, and the backup settings are encrypted with it: copy it from"
                        + " another control plane"));
    return SecretCipher.derive(
        Pem.privateKey(new String(pem, StandardCharsets.US_ASCII), file.toString()), NAME);
  }
}
