package kontiki.node.setup.maintenance.carotation;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.CaConsumers;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterAccess;
import kontiki.pki.ca.IssuedCertificate;
import kontiki.pki.ca.PkiDirectory;

/**
 * Gives and revokes access to the cluster whose data directory has the PKI directory. Stateless.
 */
public final class LocalClusterAccess implements ClusterAccess {
  private static final String RBAC = "rbac.authorization.k8s.io";

  /** A host that is up gets a revocation within a few seconds. */
  private static final Duration REVOCATION_TIMEOUT = Duration.ofSeconds(30);

  @Override
  public Path pkiDirectory(String clusterName) throws IOException {
    return new ClusterDataDirLayout(ClusterLocator.existingDirectory(clusterName, null)).pki();
  }

  @Override
  public Optional<String> server(PkiDirectory directory) throws IOException {
    return cluster(directory).map(spec -> generator(directory, spec).userServer());
  }

  @Override
  public String bind(PkiDirectory directory, String user, Grant grant) throws IOException {
    Optional<ClusterSpec> spec = cluster(directory);
    if (spec.isEmpty()) {
      return ClusterAccess.super.bind(directory, user, grant);
    }
    try (ApiClient api = ApiClient.connect(generator(directory, spec.get()).reloadingAdmin())) {
      checkExists(api, grant);
      return bind(api, binding(user, grant));
    } catch (ApiException failed) {
      String advice =
          failed.isRetriable() ? "; check '" + spec.get().slot().command("status") + "'" : "";
      throw new IOException(
          "cannot create the RoleBinding, so no certificate was issued: %s%s"
              .formatted(failed.getMessage(), advice),
          failed);
    }
  }

  @Override
  public List<IssuedCertificate> issued(PkiDirectory directory, CertificateSet set)
      throws IOException {
    Optional<ClusterSpec> spec = cluster(directory).filter(one -> one.network().isHostNode());
    if (spec.isEmpty()) {
      return List.of();
    }
    try (ApiClient api = connectToRunning(directory, spec.get())) {
      return new ClusterRevocations(api, directory, set, spec.get().network().node()).issued();
    }
  }

  @Override
  public void awaitRevocation(PkiDirectory directory, CertificateSet set, boolean byName)
      throws IOException, InterruptedException {
    ClusterSpec spec = cluster(directory).orElse(null);
    if (spec == null) {
      return;
    }
    if (spec.network().isHostNode()) {
      try (ApiClient api = connectToRunning(directory, spec)) {
        new ClusterRevocations(api, directory, set, spec.network().node())
            .await(byName, REVOCATION_TIMEOUT);
      }
    }
    if (ClusterLocator.supervisor(spec).isPresent()) {
      Thread.sleep(CaConsumers.RELOAD_DELAY);
    }
  }

  private static ApiClient connectToRunning(PkiDirectory directory, ClusterSpec spec)
      throws IOException {
    if (ClusterLocator.supervisor(spec).isEmpty()) {
      throw new IOException(
          "the cluster is not running on this host, so no other host is reached: start it with '%s'"
              .formatted(spec.slot().command("up")));
    }
    return ApiClient.connect(generator(directory, spec).reloadingAdmin());
  }

  private static void checkExists(ApiClient api, Grant grant) throws IOException {
    String namespace = grant.namespace();
    if (api.resource(Namespace.class).find(namespace).isEmpty()) {
      throw new IOException(
          "there is no namespace %1$s: create it with 'kontiki ctl create namespace %1$s'"
              .formatted(namespace));
    }
    if (grant.kind().equals("Role")) {
      if (api.resource(Role.class).inNamespace(namespace).find(grant.role()).isEmpty()) {
        throw new IOException(
            "there is no Role %s in %s: create it, or use --clusterrole for view, edit or admin"
                .formatted(grant.role(), namespace));
      }
    } else if (api.resource(ClusterRole.class).find(grant.role()).isEmpty()) {
      throw new IOException(
          "there is no ClusterRole "
              + grant.role()
              + ": 'kontiki ctl get clusterroles' lists them");
    }
  }

  private static String bind(ApiClient api, RoleBinding wanted) throws IOException {
    String name = wanted.getMetadata().getName();
    Resource<RoleBinding> bindings =
        api.resource(RoleBinding.class).inNamespace(wanted.getMetadata().getNamespace());
    RoleBinding present = bindings.find(name).orElseGet(() -> bindings.create(wanted));
    if (!present.getRoleRef().equals(wanted.getRoleRef())
        || !present.getSubjects().equals(wanted.getSubjects())) {
      throw new IOException(
          "the RoleBinding %s exists with another role or other subjects: delete it first"
              .formatted(name));
    }
    return name;
  }

  private static RoleBinding binding(String user, Grant grant) {
    // The name of an object cannot contain these characters.
    String name = ("user:" + user + ":" + grant.role()).replaceAll("[/%]", "-");
    return new RoleBindingBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace(grant.namespace())
        .endMetadata()
        .withNewRoleRef(RBAC, grant.kind(), grant.role())
        .addNewSubject(RBAC, "User", user, null)
        .build();
  }

  private static Optional<ClusterSpec> cluster(PkiDirectory directory) throws IOException {
    return CaPropagationWaiter.cluster(directory).filter(ClusterSpec::hasControlPlane);
  }

  private static KubeconfigGenerator generator(PkiDirectory directory, ClusterSpec spec) {
    return new KubeconfigGenerator(directory, spec.network());
  }
}
