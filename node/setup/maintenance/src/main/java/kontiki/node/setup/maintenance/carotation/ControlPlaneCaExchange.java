package kontiki.node.setup.maintenance.carotation;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the CAs, CA keys and revocations identical on all control planes through a Secret. The
 * Secret is encrypted with a key derived from the service account key, which only control planes
 * have. A control plane that has changed a set since the last agreement publishes it, and the
 * others adopt it. An interrupted exchange is safe to repeat. Not thread-safe.
 */
final class ControlPlaneCaExchange {
  static final String NAMESPACE = "kube-system";
  static final String NAME = "kontiki-authorities";

  private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneCaExchange.class);
  private static final String KEY_DERIVATION_LABEL = "kontiki authorities";

  private final PkiDirectory pki;
  private final Resource<Secret> secrets;
  private final InstantSource clock;
  private final Runnable onAdoption;

  /**
   * @param onAdoption runs after this host has adopted a change, even if the exchange then fails
   */
  ControlPlaneCaExchange(
      PkiDirectory pki, ApiClient api, InstantSource clock, Runnable onAdoption) {
    this.onAdoption = onAdoption;
    this.pki = pki;
    this.secrets = api.resource(Secret.class).inNamespace(NAMESPACE);
    this.clock = clock;
  }

  /** One exchange's agreed files and changes to publish. */
  private static final class SyncState {
    final Map<String, byte[]> files = new TreeMap<>();
    final List<AuthorityFiles> toPublish = new ArrayList<>();
  }

  /**
   * Runs one exchange.
   *
   * @return the files that the Secret now has
   * @throws ApiException if another control plane wrote first or the API server is unavailable;
   *     retry
   */
  Map<CertificateSet, AuthorityFiles> exchange() throws IOException {
    Optional<Secret> found = secrets.find(NAME);
    Map<CertificateSet, AuthorityFiles> published =
        found.isPresent() ? decrypt(found.get()) : new EnumMap<>(CertificateSet.class);
    SyncState state = new SyncState();
    for (CertificateSet set : CertificateSet.values()) {
      AuthorityFiles agreed = reconcile(set, published.get(set), state);
      published.put(set, agreed);
      ControlPlaneCertBundle.add(set, agreed.texts(), state.files);
    }
    if (!state.toPublish.isEmpty()) {
      write(found, ControlPlaneCertBundle.encrypt(state.files, deriveKey()));
      state.toPublish.forEach(caFiles -> caFiles.agree(pki));
      LOG.info("event=authorities-shared what={}", state.toPublish);
    }
    return published;
  }

  /** Compares the local and published CAs of a set, and returns the version to use. */
  private AuthorityFiles reconcile(
      CertificateSet set, @Nullable AuthorityFiles remote, SyncState state) {
    AuthorityFiles local = AuthorityFiles.read(pki, set);
    if (remote != null && remote.digest().equals(local.digest())) {
      local.agree(pki);
      return local;
    }
    if (remote == null
        || remote.digest().equals(AuthorityFiles.agreed(pki, set))
        || local.isNewerThan(remote)) {
      state.toPublish.add(local);
      return local;
    }
    remote.adopt(pki, clock.instant());
    onAdoption.run();
    LOG.info("event=authority-taken-over what={}", remote);
    // These include this host's own revocations, if the other hosts do not have them yet.
    AuthorityFiles merged = AuthorityFiles.read(pki, set);
    if (!merged.digest().equals(remote.digest())) {
      state.toPublish.add(merged);
    }
    return merged;
  }

  private Map<CertificateSet, AuthorityFiles> decrypt(Secret secret) throws IOException {
    Map<String, byte[]> files;
    try {
      files = ControlPlaneCertBundle.decrypt(secret.getData(), deriveKey());
    } catch (IOException undecryptable) {
      throw new IOException(
          "the Secret "
              + NAME
              + " was not encrypted by a control plane of this cluster: delete it, and it will be"
              + " recreated",
          undecryptable);
    }
    Map<CertificateSet, AuthorityFiles> all = new EnumMap<>(CertificateSet.class);
    for (CertificateSet set : CertificateSet.values()) {
      AuthorityFiles caFiles = new AuthorityFiles(set, ControlPlaneCertBundle.textsOf(set, files));
      if (caFiles.isPresent()) {
        all.put(set, caFiles);
      }
    }
    return all;
  }

  /** Writes the Secret. Fails with a conflict if it has changed since it was read. */
  private void write(Optional<Secret> before, Map<String, String> encrypted) {
    var _ =
        before.isPresent()
            ? secrets.update(new SecretBuilder(before.get()).withData(encrypted).build())
            : secrets.create(
                new SecretBuilder()
                    .withNewMetadata()
                    .withName(NAME)
                    .withNamespace(NAMESPACE)
                    .endMetadata()
                    .withData(encrypted)
                    .build());
  }

  private String deriveKey() throws IOException {
    Path file = pki.serviceAccountKey();
    byte[] secret = Pem.privateKey(Files.readString(file), file.toString()).getEncoded();
    return ControlPlaneCertBundle.deriveKey(secret, KEY_DERIVATION_LABEL);
  }
}
