package kontiki.node.setup.cli.init;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.base.cli.Step;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.cli.options.RegistryFlags;
import kontiki.node.setup.cli.options.VolumeDirFlag;
import kontiki.node.setup.cli.phase.InitPhase;
import kontiki.node.setup.spec.CertificatePlanner;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import org.jspecify.annotations.Nullable;

/** The steps of {@code init}, or of one of its phases. */
record InitSteps(
    ClusterSpec cluster,
    Options options,
    InitFinalizer finalizer,
    ClusterStarter starter,
    StepPrinter printer) {
  /**
   * The flags that are not in the spec.
   *
   * @param exists whether the cluster already exists, rather than being only planned
   * @param certificateValidity that of new certificates and of their renewals; null for one year
   * @param kubeletConfig a KubeletConfiguration for all nodes; empty for none
   */
  record Options(
      boolean exists,
      @Nullable Duration certificateValidity,
      String kubeletConfig,
      RegistryFlags registries,
      VolumeDirFlag volumeDir,
      Set<InitPhase> phases) {}

  List<Step> all() throws IOException {
    ClusterDataDirLayout layout = cluster.layout();
    // On a control plane that has joined, the marker is that of an unfinished join.
    boolean isNew =
        !options.exists() || (cluster.joined().isEmpty() && ProgressMarker.SETUP.isSet(layout));
    List<Step> steps = new ArrayList<>();
    if (isStarted()) {
      steps.addAll(hostSettings());
      steps.add(starter.update(cluster, options.registries()::hasChanged));
      if (options.phases().contains(InitPhase.SERVICE)) {
        steps.add(starter.startAtBoot(cluster));
      }
    } else {
      steps.add(starter.preflight(cluster, options.exists()).andThen(this::begin));
      steps.addAll(start(isNew && options.certificateValidity() != null));
    }
    steps.addAll(finalizer.all(isNew));
    if (isNew) {
      steps.add(steps.removeLast().andThen(() -> ProgressMarker.SETUP.clear(layout)));
    }
    return steps;
  }

  private boolean isStarted() {
    return options.exists() && ClusterLocator.isStarted(cluster);
  }

  private void begin() throws IOException {
    printer.step(
        "%s a control plane in %s: node %s at %s"
            .formatted(
                options.exists() ? "found" : "starting",
                cluster.dataDirectory(),
                cluster.network().node(),
                cluster.network().address()));
    if (!options.exists()) {
      ProgressMarker.SETUP.set(cluster.layout());
    }
  }

  private List<Step> hostSettings() throws IOException {
    List<Step> steps = new ArrayList<>(options.registries().save(cluster));
    steps.addAll(options.volumeDir().steps(cluster, printer::step));
    return steps;
  }

  private List<Step> start(boolean setsValidity) throws IOException {
    List<Step> steps = new ArrayList<>(List.of(ClusterUpSequence.writeSpec(cluster)));
    steps.addAll(hostSettings());
    if (!ClusterStarter.isRunning(cluster)) {
      steps.addAll(ClusterStarter.saveKubeletConfig(cluster, options.kubeletConfig()));
    }
    if (setsValidity) {
      steps.add(createCertificates(options.exists()));
    }
    steps.addAll(starter.start(cluster));
    return steps;
  }

  List<Step> of(InitPhase phase) throws IOException {
    if (phase == InitPhase.CONTROL_PLANE && !isStarted()) {
      return start(false);
    }
    if (!options.exists() && phase != InitPhase.PREFLIGHT && phase != InitPhase.CERTS) {
      throw new IOException(
          "there is no control plane on this host yet: 'init phase %s' requires '%s init' first"
              .formatted(phase.phaseName(), ProgramName.NAME));
    }
    List<Step> steps = hostSettings();
    steps.add(
        switch (phase) {
          case PREFLIGHT ->
              starter
                  .preflight(cluster, options.exists())
                  .andThen(() -> printer.step("preflight checks passed"));
          case CERTS ->
              createCertificates(false)
                  .andThen(() -> printer.step("certificates are in " + cluster.layout().pki()));
          case KUBECONFIG ->
              new Step("kubeconfig", "Rewrite the kubeconfigs.", this::writeKubeconfigs);
          case CONTROL_PLANE -> starter.update(cluster, () -> false);
          case SERVICE -> starter.startAtBoot(cluster);
          case UPLOAD_CONFIG,
              UPLOAD_CERTS,
              MARK_CONTROL_PLANE,
              COREDNS,
              BOOTSTRAP_TOKEN,
              SHOW_JOIN_COMMAND ->
              finalizer.of(phase);
        });
    return steps;
  }

  private void writeKubeconfigs() throws IOException {
    new KubeconfigGenerator(PkiDirectory.open(cluster.layout().pki()), cluster.network())
        .write(cluster);
    printer.step("wrote the kubeconfigs, including " + cluster.layout().adminKubeconfig());
  }

  /**
   * @param isResumed whether an earlier run may have issued certificates with the default validity
   */
  private Step createCertificates(boolean isResumed) {
    return new Step(
        "certs",
        "Create the missing certificates in %s.".formatted(cluster.layout().pki()),
        () -> {
          Files.createDirectories(cluster.dataDirectory());
          PkiDirectory pki = PkiDirectory.empty(cluster.layout().pki());
          Renewal renewal = new Renewal(pki, InstantSource.system());
          List<Renewal.Leaf> kept = new ArrayList<>(renewal.all());
          kept.removeIf(leaf -> isResumed && Files.exists(pki.caKey(leaf.set())));
          CertificatePlanner.issue(cluster, InstantSource.system());
          Optional<Duration> validity = Optional.ofNullable(options.certificateValidity());
          renewal.all().stream()
              .filter(leaf -> validity.isPresent() && !kept.contains(leaf))
              .forEach(leaf -> renewal.renew(leaf, validity));
        });
  }
}
