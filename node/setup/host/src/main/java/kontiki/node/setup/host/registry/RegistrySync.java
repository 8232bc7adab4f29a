package kontiki.node.setup.host.registry;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostProblems;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a host's copy of the registry settings in sync with the cluster's Secret. A control plane
 * first writes its pending changes to the Secret key by key, so that it does not undo changes that
 * other control planes made while it was down. Runs on one thread.
 */
public final class RegistrySync {
  static final String NAMESPACE = "kube-system";
  static final String SECRET = "kontiki-registries";

  private static final String KEY = "registries.json";
  private static final Logger LOG = LoggerFactory.getLogger(RegistrySync.class);
  private static final Duration CONTROL_PLANE_PERIOD = Duration.ofSeconds(2);
  private static final Duration WORKER_PERIOD = Duration.ofSeconds(10);

  private final ClusterSpec spec;
  private final RegistrySettingsStore files;
  private boolean nodesMayRead;

  public RegistrySync(ClusterSpec spec) {
    this.spec = spec;
    this.files = new RegistrySettingsStore(spec.layout());
  }

  /** Runs until its thread is interrupted. */
  public void run() {
    String logged = "";
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(spec), "kontiki")) {
      while (true) {
        String failure = trySync(api);
        if (!failure.isEmpty() && !failure.equals(logged)) {
          LOG.warn("cannot synchronize the registry settings: reason={}", failure);
        }
        logged = failure;
        Thread.sleep(spec.hasControlPlane() ? CONTROL_PLANE_PERIOD : WORKER_PERIOD);
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.error("cannot start synchronizing the registry settings: reason={}", e.getMessage());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Syncs once and returns the error, or an empty string on success or a transient failure. */
  private String trySync(ApiClient api) {
    try {
      syncOnce(api);
      HostProblems.report(spec, "registries", List.of());
      return "";
    } catch (ApiException failed) {
      boolean isTransient = failed.isConflict() || failed.isAlreadyExists() || failed.isRetriable();
      return isTransient ? "" : String.valueOf(failed.getMessage());
    } catch (IOException | UncheckedIOException failed) {
      HostProblems.report(
          spec,
          "registries",
          List.of("the Secret " + NAMESPACE + "/" + SECRET + " is not applied"));
      return String.valueOf(failed.getMessage());
    }
  }

  /** Synchronizes once. */
  public void syncOnce(ApiClient api) throws IOException {
    if (spec.hasControlPlane() && !nodesMayRead) {
      new NodeJoinResourceWriter(api).allowNodesToReadSecret(SECRET);
      nodesMayRead = true;
    }
    Resource<Secret> secrets = api.resource(Secret.class).inNamespace(NAMESPACE);
    RegistrySettings change = files.pending();
    Optional<Secret> found = secrets.find(SECRET);
    RegistrySettings before = found.isPresent() ? settingsIn(found.get()) : RegistrySettings.NONE;
    RegistrySettings after = before.changedBy(change);
    if (!after.equals(before)) {
      Secret secret = found.orElseGet(RegistrySync::emptySecret);
      secret.setData(Map.of(KEY, Base64.getEncoder().encodeToString(after.toJson())));
      var _ = found.isPresent() ? secrets.update(secret) : secrets.create(secret);
    }
    files.storeClusterSettings(after, change);
  }

  private static Secret emptySecret() {
    return new SecretBuilder()
        .withNewMetadata()
        .withName(SECRET)
        .withNamespace(NAMESPACE)
        .endMetadata()
        .build();
  }

  private static RegistrySettings settingsIn(Secret secret) throws IOException {
    String data = secret.getData() == null ? null : secret.getData().get(KEY);
    try {
      return data == null
          ? RegistrySettings.NONE
          : RegistrySettings.parse(Base64.getDecoder().decode(data));
    } catch (IllegalArgumentException invalid) {
      throw new IOException(
          "the Secret %s/%s is invalid (%s): fix it or delete it"
              .formatted(NAMESPACE, SECRET, invalid.getMessage()),
          invalid);
    }
  }
}
