package kontiki.node.setup.cli.init;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.phase.InitPhase;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import org.jspecify.annotations.Nullable;

/**
 * Runs a single phase of {@code init}.
 *
 * @param exists whether the cluster already exists, rather than being only planned
 */
record InitPhaseRunner(
    ClusterSpec cluster, boolean exists, ClusterStarter starter, StepPrinter timeline) {

  /**
   * Runs the phase.
   *
   * @param certificateValidity null for one year
   * @return false if preflight checks failed; the problems have been printed
   */
  boolean run(InitPhase phase, @Nullable Duration certificateValidity, InitFinalizer finalizer)
      throws IOException, InterruptedException {
    switch (phase) {
      case PREFLIGHT -> {
        if (!starter.runPreflight(cluster, exists)) {
          return false;
        }
        timeline.step("preflight checks passed");
      }
      case CERTS -> {
        createCertificates(cluster, certificateValidity);
        timeline.step("certificates are in " + cluster.layout().pki());
      }
      case KUBECONFIG -> {
        requireControlPlane(phase);
        new KubeconfigGenerator(PkiDirectory.open(cluster.layout().pki()), cluster.network())
            .write(cluster);
        timeline.step("wrote the kubeconfigs, including " + cluster.layout().adminKubeconfig());
      }
      case CONTROL_PLANE -> {
        if (!exists || !starter.updateIfRunning(cluster, false)) {
          starter.run(cluster);
        }
      }
      case SERVICE -> {
        requireControlPlane(phase);
        starter.startAtBoot(cluster);
      }
      case UPLOAD_CONFIG,
          UPLOAD_CERTS,
          MARK_CONTROL_PLANE,
          COREDNS,
          BOOTSTRAP_TOKEN,
          SHOW_JOIN_COMMAND -> {
        requireControlPlane(phase);
        finalizer.runSinglePhase(cluster);
      }
    }
    return true;
  }

  private void requireControlPlane(InitPhase phase) throws IOException {
    if (!exists) {
      throw new IOException(
          "there is no control plane on this host yet: 'init phase "
              + phase.phaseName()
              + "' requires '"
              + ProgramName.NAME
              + " init' first");
    }
  }

  /**
   * Creates the missing certificates.
   *
   * @param validity the validity of new certificates and of their renewals; null for one year
   */
  static void createCertificates(ClusterSpec cluster, @Nullable Duration validity)
      throws IOException {
    Files.createDirectories(cluster.dataDirectory());
    InstantSource clock = InstantSource.system();
    Renewal renewal = new Renewal(PkiDirectory.empty(cluster.layout().pki()), clock);
    List<Renewal.Leaf> before = renewal.all();
    CertificatePlanner.issue(cluster, clock);
    if (validity != null) {
      renewal.all().stream()
          .filter(leaf -> !before.contains(leaf))
          .forEach(leaf -> renewal.renew(leaf, Optional.of(validity)));
    }
  }
}
