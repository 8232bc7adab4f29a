package kontiki.node.setup.maintenance.carotation;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.node.setup.supervisor.CertificateRenewer;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateExpiries;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a host's CAs in sync with its cluster. Control planes exchange them through {@link
 * ControlPlaneCaExchange}, and publish the trusted CAs and revocations to workers in a ConfigMap.
 * Each host reports the CAs that it uses in an annotation on its Node, so a CA rotation can tell
 * when all hosts have caught up. All work runs on the thread that calls {@link #run}.
 */
public final class CaSyncLoop {
  /** The Node annotation with a digest of the CAs of each certificate set that the host has. */
  static final String ANNOTATION = "kontiki.io/authorities";

  /** The Node annotation with the sets whose issued certificates a control plane has published. */
  private static final String PUBLISHED_ANNOTATION = "kontiki.io/issued-published";

  /** The certificate sets that worker nodes have. */
  private static final List<CertificateSet> WORKER_SETS =
      List.of(CertificateSet.API_SERVER, CertificateSet.API_SERVER_NODE, CertificateSet.NODE);

  private static final Logger LOG = LoggerFactory.getLogger(CaSyncLoop.class);

  private static final Duration CONTROL_PLANE_INTERVAL = Duration.ofSeconds(2);

  /** Workers poll less often, because there may be many of them, and they watch for changes. */
  private static final Duration WORKER_INTERVAL = Duration.ofSeconds(10);

  private final ClusterSpec spec;
  private final PkiDirectory pki;
  private final CertificateRenewer renewer;
  private final InstantSource clock;
  private final IssuedCertificatePublisher issued;
  private boolean hasAllowedNodes;

  /**
   * @param renewer reissues or requests the certificates that a new CA must sign
   */
  public CaSyncLoop(
      ClusterSpec spec, PkiDirectory pki, CertificateRenewer renewer, InstantSource clock) {
    this.spec = spec;
    this.pki = pki;
    this.renewer = renewer;
    this.clock = clock;
    this.issued = new IssuedCertificatePublisher(pki);
  }

  /** Runs until its thread is interrupted. */
  public void run() {
    String lastError = "";
    Duration interval = spec.hasControlPlane() ? CONTROL_PLANE_INTERVAL : WORKER_INTERVAL;
    Semaphore changes = new Semaphore(0);
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(spec), "kontiki");
        Informer<ConfigMap> published =
            Informer.of(
                configMaps(api),
                ListOptions.fields("metadata.name=" + ControlPlaneCaExchange.NAME))) {
      if (!spec.hasControlPlane()) {
        published.handler(ResourceHandler.each(_ -> changes.release())).start();
      }
      while (true) {
        if (changes.tryAcquire(interval.toMillis(), TimeUnit.MILLISECONDS)) {
          changes.drainPermits();
        }
        String reason = trySync(api);
        if (!reason.isEmpty() && !reason.equals(lastError)) {
          LOG.warn("cannot synchronize the CAs: reason={}", reason);
        }
        lastError = reason;
      }
    } catch (IOException | IllegalArgumentException invalid) {
      LOG.error("cannot start synchronizing the CAs: reason={}", invalid.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Syncs once and returns the error, or an empty string on success or a transient failure. */
  private String trySync(ApiClient api) {
    try {
      syncOnce(api);
      return "";
    } catch (ApiException e) {
      return e.isConflict() || e.isAlreadyExists() || e.isRetriable()
          ? ""
          : String.valueOf(e.getMessage());
    } catch (IOException | UncheckedIOException | PkiException failed) {
      return String.valueOf(failed.getMessage());
    }
  }

  /** Syncs the CAs once, triggers renewal if needed, and updates the Node's annotations. */
  public void syncOnce(ApiClient api) throws IOException {
    Set<CertificateSet> publishedSets = Set.of();
    if (spec.hasControlPlane()) {
      // Read before the exchange, so that a newer version from another host causes a conflict.
      Optional<ConfigMap> present = configMaps(api).find(ControlPlaneCaExchange.NAME);
      var agreed = new ControlPlaneCaExchange(pki, api, clock, renewer::requestCheck).exchange();
      publishToNodes(api, present, agreed);
      publishedSets = issued.publish(api, clock.instant());
    } else if (adoptPublishedCas(api)) {
      renewer.requestCheck();
    }
    List<CertificateSet> outdatedSets =
        new Renewal(pki, clock).outdated().stream().map(Renewal.Leaf::set).toList();
    if (!outdatedSets.isEmpty()) {
      renewer.requestCheck();
    }
    updateAnnotations(api, outdatedSets, publishedSets);
  }

  private static Resource<ConfigMap> configMaps(ApiClient api) {
    return api.resource(ConfigMap.class).inNamespace(ControlPlaneCaExchange.NAMESPACE);
  }

  private void publishToNodes(
      ApiClient api, Optional<ConfigMap> present, Map<CertificateSet, AuthorityFiles> agreed)
      throws IOException {
    Map<String, String> desired = new TreeMap<>();
    for (CertificateSet set : WORKER_SETS) {
      Objects.requireNonNull(agreed.get(set))
          .shown()
          .texts()
          .forEach((name, text) -> desired.put(set.directory() + "_" + name, text));
    }
    NodeJoinResourceWriter writer = new NodeJoinResourceWriter(api);
    if (present.filter(map -> desired.equals(map.getData())).isEmpty()) {
      // Nodes that join later must trust the same CAs.
      writer.write(spec.network(), spec.ingress(), pki);
      hasAllowedNodes = false;
      if (present.isPresent()) {
        configMaps(api).update(new ConfigMapBuilder(present.get()).withData(desired).build());
      } else {
        writer.publishToNodes(ControlPlaneCaExchange.NAME, desired);
      }
    }
    if (!hasAllowedNodes) {
      writer.allowNodesToWatchConfigMap(ControlPlaneCaExchange.NAME);
      hasAllowedNodes = true;
    }
  }

  /** Adopts the CAs that the control planes have published, and returns whether any changed. */
  private boolean adoptPublishedCas(ApiClient api) {
    Map<String, String> values = configMaps(api).get(ControlPlaneCaExchange.NAME).getData();
    boolean changed = false;
    for (CertificateSet set : WORKER_SETS) {
      String prefix = set.directory() + "_";
      Map<String, String> texts = new TreeMap<>();
      values.forEach((name, text) -> {
        if (name.startsWith(prefix)) {
          texts.put(name.substring(prefix.length()), text);
        }
      });
      AuthorityFiles published = new AuthorityFiles(set, texts).shown();
      if (published.isPresent()
          && !published.digest().equals(AuthorityFiles.read(pki, set).shown().digest())) {
        published.writeTo(pki);
        LOG.info("event=authority-taken-over what={}", published);
        changed = true;
      }
    }
    return changed;
  }

  /** Annotates the Node with each fully up-to-date set's CA digest and certificate expiry times. */
  private void updateAnnotations(
      ApiClient api, List<CertificateSet> outdatedSets, Set<CertificateSet> publishedSets)
      throws IOException {
    StringBuilder text = new StringBuilder();
    for (CertificateSet set : CertificateSet.values()) {
      if (!outdatedSets.contains(set) && Files.exists(pki.caCertificate(set))) {
        text.append(text.isEmpty() ? "" : ",")
            .append(set.directory())
            .append('=')
            .append(AuthorityFiles.read(pki, set).shown().digest());
      }
    }
    Map<String, String> values = new TreeMap<>();
    values.put(CertificateExpiries.ANNOTATION, CertificateExpiries.of(pki).text());
    // The kubeadm kubelet on a migrated control plane does not use these CAs.
    if (spec.runsNodes()) {
      values.put(ANNOTATION, text.toString());
      if (spec.hasControlPlane()) {
        values.put(
            PUBLISHED_ANNOTATION,
            publishedSets.stream().map(CertificateSet::directory).collect(Collectors.joining(",")));
      }
    }
    String name = spec.network().node();
    Optional<Node> node = api.resource(Node.class).find(name);
    if (node.isPresent()
        && !values.entrySet().stream()
            .allMatch(entry -> entry.getValue().equals(annotationOf(node.get(), entry.getKey())))) {
      api.resource(Node.class).mergePatch(name, Map.of("metadata", Map.of("annotations", values)));
    }
  }

  /** Returns whether a supervisor has reported on this Node. An upstream kubelet has none. */
  public static boolean hasSupervisor(Node node) {
    return !annotationOf(node, ANNOTATION).isEmpty();
  }

  /** Returns whether the index had all certificates of a control plane when it last reported. */
  static boolean hasPublished(Node node, CertificateSet set) {
    return List.of(annotationOf(node, PUBLISHED_ANNOTATION).split(",")).contains(set.directory());
  }

  /** Returns whether worker nodes have this certificate set. */
  static boolean isUsedByWorkers(CertificateSet set) {
    return WORKER_SETS.contains(set);
  }

  /** Returns the value of a Node annotation, or an empty string if it is absent. */
  static String annotationOf(Node node, String annotation) {
    Map<String, String> annotations = node.getMetadata().getAnnotations();
    return annotations == null ? "" : annotations.getOrDefault(annotation, "");
  }
}
