package kontiki.node.setup.maintenance.carotation;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import kontiki.base.cli.ErrorFormatter;
import kontiki.base.time.Poller;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.UserKubeconfig;
import kontiki.node.setup.spec.UserKubeconfigLocator;
import kontiki.node.setup.supervisor.ClusterContexts;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.LocalCertificateRenewer;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CaConsumers;
import kontiki.pki.ca.CertificateExpiries;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Waits for a CA change to reach everything that uses the CA in a running cluster: local
 * components, other hosts and pods. For a PKI directory that belongs to no cluster, it only waits
 * for readers to reload the files.
 */
public final class CaPropagationWaiter implements CaConsumers {
  /** Long enough for a host that is rebooting. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The time within which a kubelet propagates a changed ConfigMap into its pods' volumes. */
  private static final Duration VOLUME_SYNC_DELAY = Duration.ofSeconds(45);

  private static final String ROOT_CA_CONFIG_MAP = "kube-root-ca.crt";

  /** Called by the CLI. */
  public CaPropagationWaiter() {}

  @Override
  public void await(PkiDirectory directory, CertificateSet set, Consumer<String> progress)
      throws IOException, InterruptedException {
    Optional<ClusterSpec> found = cluster(directory);
    if (found.isPresent()) {
      ClusterSpec spec = found.get();
      if (ClusterLocator.supervisor(spec).isEmpty()) {
        throw new IOException(
            ("the cluster in %s is not running, so it cannot pick up the change: start it"
                    + " with '%s', then run this command again to resume")
                .formatted(spec.dataDirectory(), spec.slot().command("up")));
      }
      try (ApiClient api = KubeconfigGenerator.connectAsAdmin(spec)) {
        List<String> unmanaged = new ArrayList<>();
        if (spec.network().isHostNode()) {
          await(
              () -> {
                PendingCaNodes pendingNodes = pendingNodes(api, directory, set);
                unmanaged.clear();
                unmanaged.addAll(pendingNodes.unmanaged());
                return pendingNodes.awaited().stream().map(name -> "node " + name).toList();
              },
              progress);
        }
        if (set == CertificateSet.API_SERVER
            && AuthorityFiles.read(directory, set).awaitsSuccessor()) {
          await(() -> namespacesWithOldCa(api, directory), progress);
          progress.accept("waiting for the new CA to reach the pods' volumes");
          Thread.sleep(VOLUME_SYNC_DELAY);
        }
        requireNoUnmanagedNodes(unmanaged, directory, set);
      }
    }
    Thread.sleep(RELOAD_DELAY);
  }

  /** The supervisor does this too, but possibly after the next phase has locked them out. */
  @Override
  public void updateCopies(PkiDirectory directory, CertificateSet set) throws IOException {
    Optional<ClusterSpec> found = cluster(directory).filter(ClusterSpec::hasControlPlane);
    if (set != CertificateSet.API_SERVER || found.isEmpty()) {
      return;
    }
    ClusterSpec spec = found.get();
    LocalCertificateRenewer.writeKubeconfigs(spec, directory);
    // After 'init', users copy admin.kubeconfig themselves, so only the caller's copy is known.
    KubeConfig admin = new KubeconfigGenerator(directory, spec.network()).admin();
    UserKubeconfigLocator caller = UserKubeconfigLocator.ofThisProcess();
    List<Path> copies = new ArrayList<>(caller.files());
    caller.fileOfRootShell().ifPresent(copies::add);
    copies.removeIf(file -> file.startsWith(spec.dataDirectory()));
    copies.removeAll(new ClusterContexts(spec).files());
    for (Path file : copies) {
      try {
        new UserKubeconfig(file).renewCopy(admin);
      } catch (IOException failure) {
        throw new IOException(
            "cannot update the kubeconfig " + file + ": " + ErrorFormatter.text(failure), failure);
      }
    }
  }

  @Override
  public SortedMap<String, CertificateExpiries> expiries(PkiDirectory directory)
      throws IOException {
    SortedMap<String, CertificateExpiries> others = new TreeMap<>();
    Optional<ClusterSpec> spec =
        cluster(directory)
            .filter(candidate ->
                candidate.network().isHostNode()
                    && ClusterLocator.supervisor(candidate).isPresent());
    if (spec.isEmpty()) {
      return others;
    }
    try (ApiClient api =
        ApiClient.connect(KubeconfigGenerator.hostKubeconfig(spec.get()), "kontiki")) {
      for (Node node : api.resource(Node.class).listAll(ListOptions.ALL).items()) {
        String annotation = CaSyncLoop.annotationOf(node, CertificateExpiries.ANNOTATION);
        String name = node.getMetadata().getName();
        if (!annotation.isEmpty() && !name.equals(spec.get().network().node())) {
          others.put(name, CertificateExpiries.parse(annotation));
        }
      }
    } catch (ApiException e) {
      throw new IOException("cannot list the nodes: " + e.getMessage(), e);
    }
    return others;
  }

  /** Returns the cluster that owns this PKI directory. */
  static Optional<ClusterSpec> cluster(PkiDirectory directory) throws IOException {
    Path root = directory.root().toRealPath();
    Path parent = root.getParent();
    return parent == null
        ? Optional.empty()
        : ClusterSpec.read(new ClusterDataDirLayout(parent).spec())
            .filter(spec -> spec.layout().pki().equals(root));
  }

  /** Lists the nodes or namespaces that have not caught up yet. */
  private interface PendingQuery {
    List<String> pending() throws IOException;
  }

  private static void await(PendingQuery query, Consumer<String> progress)
      throws IOException, InterruptedException {
    Poller poller = new Poller(TIMEOUT, POLL_INTERVAL);
    List<String> lastReported = List.of();
    while (true) {
      List<String> pending = lastReported;
      try {
        pending = query.pending();
        if (pending.isEmpty()) {
          return;
        }
      } catch (ApiException e) {
        if (!e.isRetriable()) {
          throw e;
        }
      }
      if (!pending.equals(lastReported)) {
        progress.accept("waiting for " + String.join(", ", pending));
        lastReported = pending;
      }
      if (!poller.pause()) {
        throw new IOException(
            ("these did not pick up the change within %s minutes: %s: start them or remove"
                    + " them from the cluster, then run this command again to resume")
                .formatted(TIMEOUT.toMinutes(), String.join(", ", pending)));
      }
    }
  }

  /**
   * Returns the nodes whose trusted CAs differ from this directory's, or that have certificates
   * from an older CA.
   */
  private static PendingCaNodes pendingNodes(
      ApiClient api, PkiDirectory directory, CertificateSet set) {
    return PendingCaNodes.of(
        api.resource(Node.class).listAll(ListOptions.ALL).items(),
        set,
        AuthorityFiles.read(directory, set).shown().digest(),
        Instant.now());
  }

  /** Fails if there are unmanaged nodes, because the next phase would lock them out. */
  private static void requireNoUnmanagedNodes(
      List<String> unmanaged, PkiDirectory directory, CertificateSet set) throws IOException {
    if (unmanaged.isEmpty()) {
      return;
    }
    boolean needCertificates =
        set == CertificateSet.API_SERVER_NODE
            && !AuthorityFiles.read(directory, set).awaitsSuccessor();
    throw new IOException(
        "all nodes are up to date except those not added by 'join': "
            + String.join(", ", unmanaged)
            + ": "
            + (needCertificates
                ? "have their kubelets request new certificates"
                : "make sure their kubelets trust " + directory.caCertificate(set))
            + ", then continue with --step");
  }

  /** Returns the namespaces whose kube-root-ca.crt differs from this directory's CA. */
  private static List<String> namespacesWithOldCa(ApiClient api, PkiDirectory directory)
      throws IOException {
    String expected = directory.bundleForClients(CertificateSet.API_SERVER);
    return api
        .resource(ConfigMap.class)
        .listAll(ListOptions.fields("metadata.name=" + ROOT_CA_CONFIG_MAP))
        .items()
        .stream()
        .filter(map -> map.getData() == null || !expected.equals(map.getData().get("ca.crt")))
        .map(map -> "namespace " + Objects.requireNonNull(map.getMetadata().getNamespace()))
        .toList();
  }
}
