package kontiki.node.setup.maintenance.secrets;

import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.base.cli.Step;
import kontiki.base.time.Poller;
import kontiki.node.setup.bootstrap.controlplane.EncryptionKeySync;
import kontiki.node.setup.maintenance.secrets.SecretEncryptionScanner.StoredSecret;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.PkiDirectory;

/**
 * Re-encrypts all Secrets with a new key while the cluster runs. First every API server learns to
 * decrypt with the new key, then every server encrypts with it, and then each Secret is rewritten.
 * The previous key remains for decryption until the next rotation. Progress is derived from the
 * keys and the stored Secrets, so running an interrupted rotation again resumes it. Not
 * thread-safe.
 */
public final class EncryptionKeyRotation {
  /** Control planes poll for new keys every 15 s, and API servers check their file every second. */
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final PkiDirectory pki;
  private final KubeConfig admin;
  private final List<String> servers;
  private final SecretEncryptionScanner scanner;
  private final Consumer<String> progress;

  /**
   * Creates a rotation for a cluster.
   *
   * @param admin an administrator's kubeconfig, valid for every API server
   * @param servers the URLs of all API servers
   * @param progress receives a message after each phase
   */
  public EncryptionKeyRotation(
      PkiDirectory pki,
      KubeConfig admin,
      List<String> servers,
      SecretEncryptionScanner scanner,
      Consumer<String> progress) {
    this.pki = pki;
    this.admin = admin;
    this.servers = List.copyOf(servers);
    this.scanner = scanner;
    this.progress = progress;
  }

  /**
   * Returns the steps that run or resume the rotation. If one fails, no data is lost.
   *
   * @param api an administrator's client, which must stay open while they run
   */
  public List<Step> steps(ApiClient api) throws IOException {
    EncryptionKeySync shared = new EncryptionKeySync(api, pki);
    SecretEncryptionKeys current = shared.current();
    boolean isNew = current.isNewestInUse() && outdated(current).isEmpty();
    SecretEncryptionKeys added = isNew ? current.withNewKey() : current;
    SecretEncryptionKeys switched = added.withNewestFirst();
    String key = switched.writeKey().orElseThrow().name();
    List<Step> steps = new ArrayList<>();
    if (isNew && current.keys().size() > 1) {
      String effect = "Check that nothing uses the previous key, which the next step deletes.";
      steps.add(new Step("check-previous-key", effect, () -> requireOnlyNewest(shared, current)));
    }
    if (!added.isNewestInUse()) {
      String effect = "Give %s to every API server, for decryption.".formatted(key);
      steps.add(
          new Step("add-key", effect, () -> publishAndAwait(shared, added))
              .andThen(() -> progress.accept("all API servers have loaded the new key")));
    }
    steps.add(
        new Step(
                "switch-key",
                "Make every API server encrypt with %s.".formatted(key),
                () -> publishAndAwait(shared, switched))
            .andThen(() -> progress.accept("new writes are encrypted with the new key")));
    steps.add(
        new Step(
                "rewrite-secrets",
                "Rewrite each Secret that has another key.",
                () -> rewriteSecrets(api.resource(Secret.class), switched))
            .andThen(() -> progress.accept("All secrets are encrypted with " + key + ".")));
    return steps;
  }

  /** After an interruption, an API server may not have switched to the newest key yet. */
  private void requireOnlyNewest(EncryptionKeySync shared, SecretEncryptionKeys keys)
      throws IOException, InterruptedException {
    publishAndAwait(shared, keys);
    requireNoneOutdated(keys);
  }

  private void publishAndAwait(EncryptionKeySync shared, SecretEncryptionKeys keys)
      throws IOException, InterruptedException {
    shared.publish(keys);
    String hash = "sha256:" + Sha256.hex(keys.text());
    for (String server : servers) {
      try (ApiClient item = ApiClient.connect(admin.withServers(List.of(server)))) {
        awaitReload(item, server, hash);
      }
    }
  }

  private static void awaitReload(ApiClient server, String url, String hash)
      throws IOException, InterruptedException {
    Poller poller = new Poller(RELOAD_TIMEOUT, POLL_INTERVAL);
    while (true) {
      Optional<String> problem = problem(server, hash);
      if (problem.isEmpty()) {
        return;
      }
      if (!poller.pause()) {
        throw new IOException(
            ("the API server at %s %s; all secrets are still readable, and running this"
                    + " command again resumes the rotation")
                .formatted(url, problem.get()));
      }
    }
  }

  /** Returns why a server does not use these keys yet, or empty if it does. */
  private static Optional<String> problem(ApiClient server, String hash) {
    String metrics;
    try {
      metrics = new String(server.get("/metrics"), StandardCharsets.UTF_8);
    } catch (ApiException unreachable) {
      return Optional.of("does not respond (" + unreachable.getMessage() + "): start it");
    }
    return metrics.contains(hash)
        ? Optional.empty()
        : Optional.of("has not loaded the same keys as this host: check its log");
  }

  private List<StoredSecret> outdated(SecretEncryptionKeys keys) {
    String activeKey =
        keys.writeKey()
            .map(SecretEncryptionKeys.Key::name)
            .orElse(SecretEncryptionScanner.UNENCRYPTED);
    return scanner.all().stream().filter(item -> !item.key().equals(activeKey)).toList();
  }

  private void rewriteSecrets(Resource<Secret> secrets, SecretEncryptionKeys keys)
      throws IOException {
    List<StoredSecret> old = outdated(keys);
    for (StoredSecret item : old) {
      Resource<Secret> namespaced = secrets.inNamespace(item.namespace());
      try {
        Optional<Secret> secret = namespaced.find(item.name());
        if (secret.isPresent()) {
          namespaced.update(secret.get());
        }
      } catch (ApiException e) {
        // A conflict or a 404 means that another client has just rewritten or deleted the Secret.
        if (!e.isConflict() && !e.isNotFound()) {
          throw new IOException(
              "cannot rewrite the secret %s/%s: %s; fix that, then run this command again"
                  .formatted(item.namespace(), item.name(), e.getMessage()),
              e);
        }
      }
    }
    requireNoneOutdated(keys);
    progress.accept(old.size() + " secrets re-encrypted");
  }

  private void requireNoneOutdated(SecretEncryptionKeys keys) throws IOException {
    List<StoredSecret> remaining = outdated(keys);
    if (!remaining.isEmpty()) {
      throw new IOException(
          remaining.size()
              + " secrets were written with the previous key in the meantime: run this command"
              + " again");
    }
  }
}
