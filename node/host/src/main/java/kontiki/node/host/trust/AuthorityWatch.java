package kontiki.node.host.trust;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.join.Introduction;
import kontiki.node.host.supervise.CertificateKeeper;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateEnds;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a host's CAs in sync with its cluster. Control planes exchange them through {@link
 * SharedAuthorities}, and publish the trusted CAs and revocations to workers in a ConfigMap. Each
 * host reports the CAs that it uses in an annotation on its Node, so a CA rotation can tell when
 * all hosts have caught up. All work runs on the thread that calls {@link #run}.
 */
public final class AuthorityWatch {
  /** The Node annotation with a digest of the CAs of each certificate set that the host has. */
  static final String ANNOTATION = "kontiki.io/authorities";

  /** The certificate sets that worker nodes have. */
  private static final List<CertificateSet> OF_NODES =
      List.of(CertificateSet.API_SERVER, CertificateSet.API_SERVER_NODE, CertificateSet.NODE);

  private static final Logger LOG = LoggerFactory.getLogger(AuthorityWatch.class);

  private static final Duration LOOK = Duration.ofSeconds(2);

  /** Workers poll less often, because there may be many of them per API server. */
  private static final Duration NODES_LOOK = Duration.ofSeconds(10);

  private final ClusterSpec spec;
  private final PkiDirectory pki;
  private final CertificateKeeper keeper;
  private final InstantSource clock;

  /**
   * Creates the sync loop for this host.
   *
   * @param keeper reissues or requests the certificates that a new CA must sign
   */
  public AuthorityWatch(
      ClusterSpec spec, PkiDirectory pki, CertificateKeeper keeper, InstantSource clock) {
    this.spec = spec;
    this.pki = pki;
    this.keeper = keeper;
    this.clock = clock;
  }

  /** Runs until its thread is interrupted. */
  public void run() {
    String refused = "";
    try (ApiClient api = ApiClient.connect(KubeConfig.load(Kubeconfigs.ownOf(spec)), "kontiki")) {
      while (true) {
        Thread.sleep(spec.hasControlPlane() ? LOOK : NODES_LOOK);
        String reason = failure(api);
        if (!reason.isEmpty() && !reason.equals(refused)) {
          LOG.warn("cannot synchronize the CAs: reason={}", reason);
        }
        refused = reason;
      }
    } catch (IOException | IllegalArgumentException unusable) {
      LOG.error("cannot start synchronizing the CAs: reason={}", unusable.getMessage());
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /** Syncs once and returns the error, or an empty string on success or a transient failure. */
  private String failure(ApiClient api) {
    try {
      step(api);
      return "";
    } catch (ApiException away) {
      return away.isConflict() || away.isRetriable() ? "" : String.valueOf(away.getMessage());
    } catch (IOException | UncheckedIOException | PkiException failed) {
      return String.valueOf(failed.getMessage());
    }
  }

  /** Syncs the CAs once, triggers renewal if needed, and updates the Node's annotations. */
  public void step(ApiClient api) throws IOException {
    boolean isNew =
        spec.hasControlPlane()
            ? new SharedAuthorities(pki, api, clock).exchange()
            : followControlPlanes(api);
    if (spec.hasControlPlane()) {
      tellNodes(api);
    }
    List<CertificateSet> behind =
        new Renewal(pki, clock).outdated().stream().map(Renewal.Leaf::set).toList();
    if (isNew || !behind.isEmpty()) {
      keeper.lookSoon();
    }
    report(api, behind);
  }

  private void tellNodes(ApiClient api) throws IOException {
    Map<String, String> wanted = new TreeMap<>();
    for (CertificateSet set : OF_NODES) {
      AuthorityFiles.read(pki, set)
          .shown()
          .texts()
          .forEach((name, text) -> wanted.put(set.directory() + "_" + name, text));
    }
    Optional<ConfigMap> present =
        api.resource(ConfigMap.class)
            .inNamespace(SharedAuthorities.NAMESPACE)
            .find(SharedAuthorities.NAME);
    if (present.filter(map -> wanted.equals(map.getData())).isEmpty()) {
      Introduction introduction = new Introduction(api);
      // Nodes that join later must trust the same CAs.
      introduction.write(spec.site(), spec.waysIn(), pki);
      introduction.tellNodes(SharedAuthorities.NAME, wanted);
    }
  }

  /** Adopts the CAs that the control planes have published, and returns whether any changed. */
  private boolean followControlPlanes(ApiClient api) {
    Map<String, String> said =
        api.resource(ConfigMap.class)
            .inNamespace(SharedAuthorities.NAMESPACE)
            .get(SharedAuthorities.NAME)
            .getData();
    boolean isNew = false;
    for (CertificateSet set : OF_NODES) {
      String prefix = set.directory() + "_";
      Map<String, String> texts = new TreeMap<>();
      said.forEach((name, text) -> {
        if (name.startsWith(prefix)) {
          texts.put(name.substring(prefix.length()), text);
        }
      });
      AuthorityFiles there = new AuthorityFiles(set, texts).shown();
      if (there.isPresent()
          && !there.digest().equals(AuthorityFiles.read(pki, set).shown().digest())) {
        there.writeTo(pki);
        LOG.info("event=authority-taken-over what={}", there);
        isNew = true;
      }
    }
    return isNew;
  }

  /**
   * Annotates the Node with the CA digest of each fully up-to-date set, and with certificate expiry
   * times.
   */
  private void report(ApiClient api, List<CertificateSet> behind) throws IOException {
    StringBuilder text = new StringBuilder();
    for (CertificateSet set : CertificateSet.values()) {
      if (!behind.contains(set) && Files.exists(pki.authority(set))) {
        text.append(text.isEmpty() ? "" : ",")
            .append(set.directory())
            .append('=')
            .append(AuthorityFiles.read(pki, set).shown().digest());
      }
    }
    Map<String, String> said =
        Map.of(
            ANNOTATION,
            text.toString(),
            CertificateEnds.ANNOTATION,
            CertificateEnds.of(pki).text());
    String name = spec.site().node();
    Optional<Node> node = api.resource(Node.class).find(name);
    if (node.isPresent()
        && !said.entrySet().stream()
            .allMatch(one -> one.getValue().equals(reported(node.get(), one.getKey())))) {
      Node unused =
          api.resource(Node.class)
              .mergePatch(name, Map.of("metadata", Map.of("annotations", said)));
    }
  }

  /** Returns whether worker nodes have this certificate set. */
  static boolean isOfNodes(CertificateSet set) {
    return OF_NODES.contains(set);
  }

  /** Returns the value of a Node annotation, or an empty string if it is absent. */
  static String reported(Node node, String annotation) {
    Map<String, String> annotations = node.getMetadata().getAnnotations();
    return annotations == null ? "" : annotations.getOrDefault(annotation, "");
  }
}
