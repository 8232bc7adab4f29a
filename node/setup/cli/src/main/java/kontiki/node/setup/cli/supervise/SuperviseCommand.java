package kontiki.node.setup.cli.supervise;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import kontiki.base.Release;
import kontiki.base.ReleaseRecord;
import kontiki.base.files.LockFiles;
import kontiki.node.setup.bootstrap.controlplane.KubeconfigApiServerUpdater;
import kontiki.node.setup.bootstrap.join.CsrCertificateRenewer;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.host.images.SupervisorContainerdSync;
import kontiki.node.setup.host.outbound.SupervisorNetworkReconciler;
import kontiki.node.setup.host.systemd.SystemdCgroups;
import kontiki.node.setup.maintenance.backup.BackupScheduler;
import kontiki.node.setup.maintenance.backup.LocalSnapshots;
import kontiki.node.setup.maintenance.carotation.CaSyncLoop;
import kontiki.node.setup.maintenance.upgrade.UpgradeRequestWatcher;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HardeningProfile;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.supervisor.CertificateRenewer;
import kontiki.node.setup.supervisor.ClusterSpecWatcher;
import kontiki.node.setup.supervisor.LocalCertificateRenewer;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.Supervisor;
import kontiki.pki.ca.PkiDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Keeps a cluster's components running. It waits for a byte on standard input, which signals that
 * the cluster is prepared. Internal: started by {@code up}, not by users.
 */
@Command(
    name = "supervise",
    mixinStandardHelpOptions = true,
    description = "Keep the components of a cluster running (started by 'kontiki up').")
public final class SuperviseCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(SuperviseCommand.class);

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "The data directory.")
  private Path dataDirectory = ClusterDataDirLayout.DEFAULT_ROOT;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (System.in.read() < 0) {
      throw new IOException(
          "no start signal on standard input: start the cluster with 'kontiki up'");
    }
    ClusterDataDirLayout layout =
        new ClusterDataDirLayout(dataDirectory.toAbsolutePath().normalize());
    ClusterSpec spec =
        ClusterSpec.read(layout.spec())
            .orElseThrow(() ->
                new IOException(
                    "there is no cluster in " + layout.root() + ": start one with 'kontiki up'"));
    Files.createDirectories(layout.run());
    protectFromOomKiller();
    try (FileChannel channel = LockFiles.open(layout.lock());
        FileLock lock = channel.tryLock()) {
      if (lock == null) {
        throw new IOException("the cluster in " + layout.root() + " already has a supervisor");
      }
      recordRelease(layout);
      SystemdCgroups.moveIntoUnit(spec.id());
      PkiDirectory pki = PkiDirectory.open(layout.pki());
      InstantSource clock = InstantSource.system();
      NetworkSpec networkSpec = spec.network();
      CertificateRenewer renewal =
          spec.hasControlPlane()
              ? new LocalCertificateRenewer(layout, pki, clock)
              : new CsrCertificateRenewer(
                  layout.kubeconfig(networkSpec.node() + "-kubelet"),
                  pki,
                  networkSpec.node(),
                  networkSpec.addresses(),
                  clock);
      // An upgrade starts only the supervisor, and the new components need their new defaults.
      new HardeningProfile(spec).prepare();
      if (spec.runsNodes()) {
        SupervisorContainerdSync.start(spec);
      }
      Supervisor supervisor =
          new Supervisor(spec, new ProcessTopology(spec, pki).processes(), renewal, clock);
      AtomicReference<ClusterSpec> current = new AtomicReference<>(spec);
      SupervisorNetworkReconciler network =
          new SupervisorNetworkReconciler(() -> Objects.requireNonNull(current.get()));
      Consumer<ClusterSpec> onSpecChange =
          changed -> {
            current.set(changed);
            network.wake();
            supervisor.updateProcesses(new ProcessTopology(changed, pki).processes());
          };
      if (spec.runsNodes()) {
        Thread.ofVirtual().name("host-network").start(network::run);
      }
      Thread.ofVirtual().name("settings").start(new ClusterSpecWatcher(spec, onSpecChange)::run);
      if (networkSpec.isHostNode()) {
        KubeconfigApiServerUpdater watch =
            new KubeconfigApiServerUpdater(spec, pki, clock, onSpecChange);
        Thread.ofVirtual().name("servers").start(watch::run);
        CaSyncLoop caWatch = new CaSyncLoop(spec, pki, renewal, clock);
        Thread.ofVirtual().name("ca-sync").start(caWatch::run);
        Thread.ofVirtual().name("upgrade").start(new UpgradeRequestWatcher(spec)::run);
      }
      BackupScheduler.start(spec, clock);
      new LocalSnapshots(spec)
          .beforeUpgrades()
          .expireInBackground(clock, error -> LOG.warn("cannot delete an expired snapshot", error));
      supervisor.run();
    }
    return 0;
  }

  /** Lets an earlier release see, after a rollback, whether it can read the data. */
  private static void recordRelease(ClusterDataDirLayout layout) throws IOException {
    ReleaseRecord record = ClusterUpSequence.lastRelease(layout);
    record.requireReadable(layout.root());
    try {
      if (!record.isCurrent()) {
        record.write(Release.current());
      }
    } catch (IOException failure) {
      // The components must start on a full disk too.
      LOG.warn("cannot record the release: reason={}", failure.toString());
    }
  }

  /** Sets the OOM score adjustment of Kubernetes' node components. Child processes inherit it. */
  private static void protectFromOomKiller() {
    try {
      Files.writeString(Path.of("/proc/self/oom_score_adj"), "-999", StandardOpenOption.WRITE);
    } catch (IOException failure) {
      LOG.warn("components are not protected from the OOM killer: reason={}", failure.toString());
    }
  }
}
