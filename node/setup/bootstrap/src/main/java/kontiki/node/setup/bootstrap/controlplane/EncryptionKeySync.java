package kontiki.node.setup.bootstrap.controlplane;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.PkiDirectory;

/**
 * Shares the Secret encryption keys between control planes through a Secret. Its content is
 * encrypted with a key derived from the service account signing key, which only control planes
 * have. Not thread-safe.
 */
public final class EncryptionKeySync {
  private static final String NAMESPACE = "kube-system";
  private static final String NAME = "kontiki-encryption";

  /** The status of a stale update, or of creating an object that already exists. */
  private static final int CONFLICT = 409;

  private final Resource<Secret> secrets;
  private final PkiDirectory pki;
  private Optional<Secret> lastSeen = Optional.empty();

  /** Creates an instance for a control plane. The client needs administrator rights. */
  public EncryptionKeySync(ApiClient api, PkiDirectory pki) {
    this.secrets = api.resource(Secret.class).inNamespace(NAMESPACE);
    this.pki = pki;
  }

  private Path file() {
    return SecretEncryptionKeys.path(pki.root());
  }

  /** Returns the cluster's published keys, or the local ones if those are newer. */
  public SecretEncryptionKeys current() throws IOException {
    SecretEncryptionKeys local = SecretEncryptionKeys.read(file());
    return fetchPublished()
        .filter(published -> published.generation() > local.generation())
        .orElse(local);
  }

  /** Returns the published keys, even if the local ones are newer. */
  public Optional<SecretEncryptionKeys> fetchPublished() throws IOException {
    // Use a list, because most clusters do not have this Secret and a 404 would be logged.
    lastSeen =
        secrets.list(ListOptions.fields("metadata.name=" + NAME)).items().stream().findFirst();
    if (lastSeen.isEmpty()) {
      return Optional.empty();
    }
    try {
      byte[] text =
          ControlPlaneCertBundle.decrypt(lastSeen.get().getData(), deriveWrappingKey())
              .get(SecretEncryptionKeys.FILE);
      return Optional.ofNullable(text).map(SecretEncryptionKeys::parse);
    } catch (IOException | IllegalArgumentException undecryptable) {
      throw new IOException(
          "cannot decrypt the Secret %s/%s with %s: this key must be the same on all control planes"
              .formatted(NAMESPACE, NAME, pki.serviceAccountKey()),
          undecryptable);
    }
  }

  /**
   * Publishes the keys and writes them to the local file. Call {@link #current} first.
   *
   * @throws IOException if the published keys have changed since then
   */
  public void publish(SecretEncryptionKeys keys) throws IOException {
    byte[] text = keys.text().getBytes(StandardCharsets.UTF_8);
    Map<String, String> data =
        ControlPlaneCertBundle.encrypt(
            Map.of(SecretEncryptionKeys.FILE, text), deriveWrappingKey());
    try {
      if (lastSeen.isPresent()) {
        lastSeen.get().setData(data);
        lastSeen = Optional.of(secrets.update(lastSeen.get()));
      } else {
        lastSeen =
            Optional.of(
                secrets.create(
                    new SecretBuilder()
                        .withNewMetadata()
                        .withName(NAME)
                        .withNamespace(NAMESPACE)
                        .endMetadata()
                        .withType("Opaque")
                        .withData(data)
                        .build()));
      }
    } catch (ApiException e) {
      if (e.code() == CONFLICT) {
        throw new IOException(
            "the Secret encryption keys were changed concurrently: run this command again", e);
      }
      throw e;
    }
    keys.write(file());
  }

  /** Adopts newer keys published by another control plane. Returns whether the keys changed. */
  public boolean adoptIfNewer() throws IOException {
    if (!Files.exists(file())) {
      return false;
    }
    Optional<SecretEncryptionKeys> newer = fetchPublished();
    if (newer.isEmpty()
        || newer.get().generation() <= SecretEncryptionKeys.read(file()).generation()) {
      return false;
    }
    newer.get().write(file());
    return true;
  }

  private String deriveWrappingKey() throws IOException {
    return ControlPlaneCertBundle.deriveKey(Files.readAllBytes(pki.serviceAccountKey()), NAME);
  }
}
