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
 * All of a running cluster that use its authorities: the parts on this machine, the other machines,
 * and the pods. A directory that belongs to none is used by those alone who read its files.
 */
public final class ClusterFollowers implements Followers {
  /** A machine that is restarted meanwhile is waited for. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final Duration LOOK = Duration.ofSeconds(1);

  /** Within this time a kubelet has brought a changed ConfigMap into the volumes of its pods. */
  private static final Duration VOLUMES = Duration.ofSeconds(45);

  private static final String ROOT_CERTIFICATES = "kube-root-ca.crt";

  /** Made by the executable. */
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
                + " does not run, so nobody can follow: start it with '"
                + Called.NAME
                + " up', and run this again: it goes on");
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
          progress.accept("waiting until pods can read it in their volumes");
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
      throw new IOException("the cluster does not say it: " + away.getMessage(), away);
    }
    return others;
  }

  /** The cluster whose directory this is. */
  private static Optional<ClusterSpec> cluster(PkiDirectory directory) throws IOException {
    Path root = directory.root().toRealPath();
    Path parent = root.getParent();
    return parent == null
        ? Optional.empty()
        : ClusterSpec.read(new Layout(parent).spec())
            .filter(spec -> spec.layout().pki().equals(root));
  }

  /** Says who does not follow yet. */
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
            "these have not followed within "
                + LIMIT.toMinutes()
                + " minutes: "
                + String.join(", ", behind)
                + ": start them, or take them out of the cluster, and run this again: it goes on");
      }
      if (!behind.equals(told)) {
        progress.accept("waiting for " + String.join(", ", behind));
        told = behind;
      }
      Thread.sleep(LOOK);
    }
  }

  /** Machines that trust others than this directory, or have certificates of an older authority. */
  private static Laggards behind(ApiClient api, PkiDirectory directory, CertificateSet set) {
    return Laggards.of(
        api.resource(Node.class).listAll(ListOptions.ALL).items(),
        set,
        AuthorityFiles.read(directory, set).shown().digest(),
        Instant.now());
  }

  /** The next phase would shut them out. */
  private static void requireNone(List<String> foreign, PkiDirectory directory, CertificateSet set)
      throws IOException {
    if (foreign.isEmpty()) {
      return;
    }
    boolean needCertificates =
        set == CertificateSet.API_SERVER_NODE
            && !AuthorityFiles.read(directory, set).awaitsSuccessor();
    throw new IOException(
        "all have followed but nodes that 'join' has not made: "
            + String.join(", ", foreign)
            + ": "
            + (needCertificates
                ? "have their kubelets ask for new certificates"
                : "see that their kubelets trust " + directory.authority(set))
            + ", and go on with --step");
  }

  /** Namespaces whose pods are told of other certificates than those of this directory. */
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
