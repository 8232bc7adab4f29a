package kontiki.node.host;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import kontiki.node.host.bringup.Timeline;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.CertificateNames;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import org.jspecify.annotations.Nullable;

/**
 * Runs a single phase of {@code init}.
 *
 * @param isKnown whether the cluster already exists, rather than being only planned
 */
record InitStep(ClusterSpec cluster, boolean isKnown, Start start, Timeline timeline) {

  /**
   * Runs the phase.
   *
   * @param certificateLife null for one year
   * @return false if preflight checks failed; the problems have been printed
   */
  boolean run(InitPhase phase, @Nullable Duration certificateLife, ClusterOpening opening)
      throws IOException, InterruptedException {
    switch (phase) {
      case PREFLIGHT -> {
        if (!start.isPossible(cluster, isKnown)) {
          return false;
        }
        timeline.step("preflight checks passed");
      }
      case CERTS -> {
        certify(cluster, certificateLife);
        timeline.step("certificates are in " + cluster.layout().pki());
      }
      case KUBECONFIG -> {
        requireKnown(phase);
        new Kubeconfigs(PkiDirectory.open(cluster.layout().pki()), cluster.site()).write(cluster);
        timeline.step("wrote the kubeconfigs, including " + cluster.layout().adminKubeconfig());
      }
      case CONTROL_PLANE -> {
        if (!isKnown || !start.isUnneeded(cluster, false)) {
          start.run(cluster);
        }
      }
      case SERVICE -> {
        requireKnown(phase);
        start.atBoot(cluster);
      }
      case UPLOAD_CONFIG, UPLOAD_CERTS, MARK_CONTROL_PLANE, BOOTSTRAP_TOKEN, SHOW_JOIN_COMMAND -> {
        requireKnown(phase);
        opening.runAlone(cluster);
      }
    }
    return true;
  }

  private void requireKnown(InitPhase phase) throws IOException {
    if (!isKnown) {
      throw new IOException(
          "there is no control plane on this host yet: 'init phase "
              + phase.word()
              + "' requires '"
              + Called.NAME
              + " init' first");
    }
  }

  /**
   * Creates the missing certificates.
   *
   * @param life the validity of new certificates and of their renewals; null for one year
   */
  static void certify(ClusterSpec cluster, @Nullable Duration life) throws IOException {
    Files.createDirectories(cluster.dataDirectory());
    InstantSource clock = InstantSource.system();
    Renewal renewal = new Renewal(PkiDirectory.empty(cluster.layout().pki()), clock);
    List<Renewal.Leaf> before = renewal.all();
    PkiDirectory unused =
        PkiDirectory.create(cluster.layout().pki(), CertificateNames.plan(cluster), clock);
    if (life != null) {
      renewal.all().stream()
          .filter(leaf -> !before.contains(leaf))
          .forEach(leaf -> renewal.renew(leaf, Optional.of(life)));
    }
  }
}
