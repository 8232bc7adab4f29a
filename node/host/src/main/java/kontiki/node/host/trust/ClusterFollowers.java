package kontiki.node.host.trust;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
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
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateEnds;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Followers;
import kontiki.pki.ca.PkiDirectory;

/**
 * Waits for a CA change to reach everything that uses the CA in a running cluster: local
 * components, other hosts and pods. For a PKI directory that belongs to no cluster, it only waits
 * for readers to reload the files.
 */
public final class ClusterFollowers implements Followers {
  /** Long enough for a host that is rebooting. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final Duration LOOK = Duration.ofSeconds(1);

  /** The time within which a kubelet propagates a changed ConfigMap into its pods' volumes. */
  private static final Duration VOLUMES = Duration.ofSeconds(45);

  private static final String ROOT_CERTIFICATES = "kube-root-ca.crt";

  /** Called by the CLI. */
  public ClusterFollowers() {}

  @Override
  public void await(PkiDirectory directory, CertificateSet set, Consumer<String> progress)
      throws IOException, InterruptedException {
    Optional<ClusterSpec> found = cluster(directory);
    if (found.isPresent()) {
      ClusterSpec spec = found.get();
      if (Clusters.supervisor(spec).isEmpty()) {
        throw new IOException(
            "the cluster in "
                + spec.dataDirectory()
                + " is not running, so it cannot pick up the change: start it with '"
                + Called.NAME
                + " up', then run this command again to resume");
      }
      try (ApiClient api =
          ApiClient.connect(new Kubeconfigs(directory, spec.site()).followed(), "kontiki")) {
        List<String> foreign = new ArrayList<>();
        if (spec.site().isMachine()) {
          await(
              () -> {
                Laggards laggards = behind(api, directory, set);
                foreign.clear();
                foreign.addAll(laggards.foreign());
                return laggards.awaited().stream().map(name -> "node " + name).toList();
              },
              progress);
        }
        if (set == CertificateSet.API_SERVER
            && AuthorityFiles.read(directory, set).awaitsSuccessor()) {
          await(() -> untold(api, directory), progress);
          progress.accept("waiting for the new CA to reach the pods' volumes");
          Thread.sleep(VOLUMES);
        }
        requireNone(foreign, directory, set);
      }
    }
    Thread.sleep(SETTLING);
  }

  @Override
  public SortedMap<String, CertificateEnds> ends(PkiDirectory directory) throws IOException {
    SortedMap<String, CertificateEnds> others = new TreeMap<>();
    Optional<ClusterSpec> spec =
        cluster(directory)
            .filter(one -> one.site().isMachine() && Clusters.supervisor(one).isPresent());
    if (spec.isEmpty()) {
      return others;
    }
    try (ApiClient api =
        ApiClient.connect(KubeConfig.load(Kubeconfigs.ownOf(spec.get())), "kontiki")) {
      for (Node node : api.resource(Node.class).listAll(ListOptions.ALL).items()) {
        String said = AuthorityWatch.reported(node, CertificateEnds.ANNOTATION);
        String name = node.getMetadata().getName();
        if (!said.isEmpty() && !name.equals(spec.get().site().node())) {
          others.put(name, CertificateEnds.parse(said));
        }
      }
    } catch (ApiException away) {
      throw new IOException("cannot list the nodes: " + away.getMessage(), away);
    }
    return others;
  }

  /** Returns the cluster that owns this PKI directory. */
  private static Optional<ClusterSpec> cluster(PkiDirectory directory) throws IOException {
    Path root = directory.root().toRealPath();
    Path parent = root.getParent();
    return parent == null
        ? Optional.empty()
        : ClusterSpec.read(new Layout(parent).spec())
            .filter(spec -> spec.layout().pki().equals(root));
  }

  /** Lists the nodes or namespaces that have not caught up yet. */
  private interface Question {
    List<String> ask() throws IOException;
  }

  private static void await(Question question, Consumer<String> progress)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    List<String> told = List.of();
    while (true) {
      List<String> behind = told;
      try {
        behind = question.ask();
        if (behind.isEmpty()) {
          return;
        }
      } catch (ApiException away) {
        if (!away.isRetriable()) {
          throw away;
        }
      }
      if (System.nanoTime() > end) {
        throw new IOException(
            "these did not pick up the change within "
                + LIMIT.toMinutes()
                + " minutes: "
                + String.join(", ", behind)
                + ": start them or remove them from the cluster, then run this command again to"
                + " resume");
      }
      if (!behind.equals(told)) {
        progress.accept("waiting for " + String.join(", ", behind));
        told = behind;
      }
      Thread.sleep(LOOK);
    }
  }

  /**
   * Returns the nodes whose trusted CAs differ from this directory's, or that have certificates
   * from an older CA.
   */
  private static Laggards behind(ApiClient api, PkiDirectory directory, CertificateSet set) {
    return Laggards.of(
        api.resource(Node.class).listAll(ListOptions.ALL).items(),
        set,
        AuthorityFiles.read(directory, set).shown().digest(),
        Instant.now());
  }

  /** Fails if there are unmanaged nodes, because the next phase would lock them out. */
  private static void requireNone(List<String> foreign, PkiDirectory directory, CertificateSet set)
      throws IOException {
    if (foreign.isEmpty()) {
      return;
    }
    boolean needCertificates =
        set == CertificateSet.API_SERVER_NODE
            && !AuthorityFiles.read(directory, set).awaitsSuccessor();
    throw new IOException(
        "all nodes are up to date except those not added by 'join': "
            + String.join(", ", foreign)
            + ": "
            + (needCertificates
                ? "have their kubelets request new certificates"
                : "make sure their kubelets trust " + directory.authority(set))
            + ", then continue with --step");
  }

  /** Returns the namespaces whose kube-root-ca.crt differs from this directory's CA. */
  private static List<String> untold(ApiClient api, PkiDirectory directory) throws IOException {
    String wanted = Files.readString(directory.authority(CertificateSet.API_SERVER));
    return api
        .resource(ConfigMap.class)
        .listAll(ListOptions.fields("metadata.name=" + ROOT_CERTIFICATES))
        .items()
        .stream()
        .filter(map -> map.getData() == null || !wanted.equals(map.getData().get("ca.crt")))
        .map(map -> "namespace " + Objects.requireNonNull(map.getMetadata().getNamespace()))
        .toList();
  }
}
