package kontiki.node.host.plane;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import kontiki.node.host.cluster.SecretKeys;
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
public final class SharedKeys {
  private static final String NAMESPACE = "kube-system";
  private static final String NAME = "kontiki-encryption";
  private static final String MAC = "HmacSHA256";

  /** The status of a stale update, or of creating an object that already exists. */
  private static final int CONFLICT = 409;

  private final Resource<Secret> secrets;
  private final PkiDirectory pki;
  private Optional<Secret> seen = Optional.empty();

  /**
   * Creates an instance for a control plane.
   *
   * @param api a client with administrator rights
   */
  public SharedKeys(ApiClient api, PkiDirectory pki) {
    this.secrets = api.resource(Secret.class).inNamespace(NAMESPACE);
    this.pki = pki;
  }

  private Path file() {
    return SecretKeys.in(pki.root());
  }

  /**
   * Returns the cluster's current keys: the published keys, or the local ones if those are newer.
   */
  public SecretKeys current() throws IOException {
    SecretKeys own = SecretKeys.read(file());
    return handedOn().filter(one -> one.progress() > own.progress()).orElse(own);
  }

  private Optional<SecretKeys> handedOn() throws IOException {
    // Use a list, because most clusters do not have this Secret and a 404 would be logged.
    seen = secrets.list(ListOptions.fields("metadata.name=" + NAME)).items().stream().findFirst();
    if (seen.isEmpty()) {
      return Optional.empty();
    }
    try {
      byte[] text = SealedAuthorities.open(seen.get().getData(), seal()).get(SecretKeys.FILE);
      return Optional.ofNullable(text).map(SecretKeys::parse);
    } catch (IOException | IllegalArgumentException closed) {
      throw new IOException(
          "cannot decrypt the Secret "
              + NAMESPACE
              + "/"
              + NAME
              + " with "
              + pki.serviceAccountKey()
              + ": this key must be the same on all control planes",
          closed);
    }
  }

  /**
   * Publishes the keys and writes them to the local file. Call {@link #current} first.
   *
   * @throws IOException if the published keys have changed since then
   */
  public void publish(SecretKeys keys) throws IOException {
    byte[] text = keys.text().getBytes(StandardCharsets.UTF_8);
    Map<String, String> data = SealedAuthorities.seal(Map.of(SecretKeys.FILE, text), seal());
    try {
      if (seen.isPresent()) {
        seen.get().setData(data);
        seen = Optional.of(secrets.update(seen.get()));
      } else {
        seen =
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
    } catch (ApiException refused) {
      if (refused.code() == CONFLICT) {
        throw new IOException(
            "the Secret encryption keys were changed concurrently: run this command again",
            refused);
      }
      throw refused;
    }
    keys.write(file());
  }

  /**
   * Adopts the keys that another control plane has published, if they are newer.
   *
   * @return whether the local keys changed
   */
  public boolean follow() throws IOException {
    if (!Files.exists(file())) {
      return false;
    }
    Optional<SecretKeys> newer = handedOn();
    if (newer.isEmpty() || newer.get().progress() <= SecretKeys.read(file()).progress()) {
      return false;
    }
    newer.get().write(file());
    return true;
  }

  private String seal() throws IOException {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(Files.readAllBytes(pki.serviceAccountKey()), MAC));
      return HexFormat.of().formatHex(mac.doFinal(NAME.getBytes(StandardCharsets.US_ASCII)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK does not support " + MAC, e);
    }
  }
}
