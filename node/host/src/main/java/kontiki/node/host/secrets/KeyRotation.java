package kontiki.node.host.secrets;

import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.SecretKeys;
import kontiki.node.host.plane.SharedKeys;
import kontiki.node.host.secrets.StoredSecrets.Stored;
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
public final class KeyRotation {
  /** Control planes poll for new keys every 15 s, and API servers check their file every second. */
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final String IN_USE = "apiserver_encryption_config_controller_last_config_info";

  private final PkiDirectory pki;
  private final KubeConfig admin;
  private final List<String> servers;
  private final StoredSecrets stored;
  private final Consumer<String> progress;

  /**
   * Creates a rotation for a cluster.
   *
   * @param admin an administrator's kubeconfig, valid for every API server
   * @param servers the URLs of all API servers
   * @param progress receives a message after each phase
   */
  public KeyRotation(
      PkiDirectory pki,
      KubeConfig admin,
      List<String> servers,
      StoredSecrets stored,
      Consumer<String> progress) {
    this.pki = pki;
    this.admin = admin;
    this.servers = List.copyOf(servers);
    this.stored = stored;
    this.progress = progress;
  }

  /**
   * Runs or resumes the rotation.
   *
   * @return the name of the new key
   * @throws IOException if the rotation cannot continue; no data is lost
   */
  public String run() throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(admin)) {
      SharedKeys shared = new SharedKeys(api, pki);
      SecretKeys keys = shared.current();
      if (keys.isSettled() && outdated(keys).isEmpty()) {
        keys = keys.withNext();
      }
      if (!keys.isSettled()) {
        use(shared, keys);
        progress.accept("all API servers have loaded the new key");
        keys = keys.withNewestFirst();
      }
      use(shared, keys);
      progress.accept("new writes are encrypted with the new key");
      writeAgain(api.resource(Secret.class), keys);
      return keys.inUse().orElseThrow().name();
    }
  }

  private void use(SharedKeys shared, SecretKeys keys) throws IOException, InterruptedException {
    shared.publish(keys);
    String hash = hash(keys.text());
    for (String server : servers) {
      try (ApiClient one = ApiClient.connect(admin.withServers(List.of(server)))) {
        await(one, server, hash);
      }
    }
  }

  private static String hash(String text) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return "sha256:" + HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK does not support SHA-256", e);
    }
  }

  private static void await(ApiClient server, String url, String hash)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      Optional<String> problem = problem(server, hash);
      if (problem.isEmpty()) {
        return;
      }
      if (System.nanoTime() > end) {
        throw new IOException(
            "the API server at "
                + url
                + " "
                + problem.get()
                + "; all secrets are still readable, and running this command again resumes the"
                + " rotation");
      }
      Thread.sleep(INTERVAL);
    }
  }

  /** Returns why a server does not use these keys yet, or empty if it does. */
  private static Optional<String> problem(ApiClient server, String hash) throws IOException {
    String metrics;
    try {
      metrics = new String(server.get("/metrics"), StandardCharsets.UTF_8);
    } catch (ApiException silent) {
      return Optional.of("does not respond (" + silent.getMessage() + "): start it");
    }
    if (!metrics.contains(IN_USE)) {
      throw new IOException(
          "the API server at "
              + server.server()
              + " runs an older release that does not reload these keys: run '"
              + Called.NAME
              + " upgrade apply' there, then run this command again");
    }
    return metrics.contains(hash)
        ? Optional.empty()
        : Optional.of("has not loaded the same keys as this host: check its log");
  }

  private List<Stored> outdated(SecretKeys keys) {
    String wanted = keys.inUse().map(SecretKeys.Key::name).orElse(StoredSecrets.PLAIN);
    return stored.all().stream().filter(one -> !one.key().equals(wanted)).toList();
  }

  private void writeAgain(Resource<Secret> secrets, SecretKeys keys) throws IOException {
    List<Stored> old = outdated(keys);
    for (Stored one : old) {
      Resource<Secret> there = secrets.inNamespace(one.namespace());
      try {
        Optional<Secret> secret = there.find(one.name());
        if (secret.isPresent()) {
          Secret unused = there.update(secret.get());
        }
      } catch (ApiException refused) {
        // A conflict or a 404 means that another client has just rewritten or deleted the Secret.
        if (!refused.isConflict() && !refused.isNotFound()) {
          throw new IOException(
              "cannot rewrite the secret "
                  + one.namespace()
                  + "/"
                  + one.name()
                  + ": "
                  + refused.getMessage()
                  + "; fix that, then run this command again",
              refused);
        }
      }
    }
    List<Stored> left = outdated(keys);
    if (!left.isEmpty()) {
      throw new IOException(
          left.size()
              + " secrets were written with the previous key in the meantime: run this command"
              + " again");
    }
    progress.accept(old.size() + " secrets re-encrypted");
  }
}
