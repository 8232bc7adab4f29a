package kontiki.node.host.bringup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.CertificateNames;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.KubeletFolder;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.cluster.SecretKeys;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.cluster.UserKubeconfig;
import kontiki.node.host.firewall.FirewallAdvice;
import kontiki.node.host.firewall.IptablesFirewall;
import kontiki.node.host.machine.Cgroups;
import kontiki.node.host.machine.Engine;
import kontiki.node.host.machine.Fabric;
import kontiki.node.host.outbound.NodeResolvConf;
import kontiki.node.host.outbound.OutboundAccess;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.node.host.supervise.SupervisorProcess;
import kontiki.node.host.teardown.Teardown;
import kontiki.node.host.teardown.Trees;
import kontiki.node.proxy.program.CommandRunner;
import kontiki.pki.ca.PkiDirectory;

/**
 * Creates a cluster or restarts a stopped one. Prepares certificates, network and images in
 * parallel, starts the supervisor, and waits until every node is Ready.
 */
public final class Bringup {

  private final ClusterSpec spec;
  private final Layout layout;
  private final Timeline timeline;

  public Bringup(ClusterSpec spec, Timeline timeline) {
    this.spec = spec;
    this.layout = spec.layout();
    this.timeline = timeline;
  }

  /** Starts the cluster and returns when every node is Ready. */
  public void run() throws IOException, InterruptedException {
    run(failure -> {
      throw failure;
    });
  }

  /** Handles the case where the supervisor is running but the cluster does not become ready. */
  public interface NotReady {
    void handle(IOException failure) throws IOException;
  }

  /**
   * Starts the cluster for a caller that tolerates it not becoming ready; the supervisor keeps
   * retrying.
   */
  public void run(NotReady notReady) throws IOException, InterruptedException {
    Files.createDirectories(layout.temporary());
    Files.createDirectories(layout.logs());
    Files.createDirectories(Objects.requireNonNull(Layout.POINTER.getParent()));
    boolean isNew = !Files.exists(layout.spec());
    spec.write(layout.spec());
    spec.write(Layout.POINTER);
    if (!isNew && !Fabric.isComplete(spec)) {
      clearRemains();
    }
    try (SupervisorProcess supervisor = SupervisorProcess.start(spec);
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<Path>> images = executor.submit(() -> Engine.makeImages(layout));
      Future<PkiDirectory> pki = executor.submit(this::makeCertificates);
      Future<Void> network = executor.submit(this::makeNetwork);
      PkiDirectory certificates = result(pki);
      result(network);
      for (NodePlace place : spec.places()) {
        Engine.configure(layout, place.name());
      }
      Cgroups.setCpuWeight();
      supervisor.begin();
      try {
        new Ascent(spec, certificates, timeline).follow(() -> result(images));
      } catch (IOException late) {
        notReady.handle(late);
      }
      if (!spec.site().isMachine()) {
        mergeKubeconfig(certificates);
      }
    }
  }

  /**
   * Removes stale state. An incomplete network means that the host has rebooted, so nothing on it
   * can be kept. Images are kept, and containerd finds its containers stopped.
   */
  private void clearRemains() throws IOException, InterruptedException {
    new Teardown(spec, what -> timeline.step("cleared: " + what)).run();
    for (NodePlace place : spec.places()) {
      Path engine = layout.engine(place.name());
      Trees.delete(engine.resolve("state"));
      Trees.delete(engine.resolve("runc"));
      Trees.delete(layout.cniData(place.name()));
      // No pod starts without this file, and the proxy writes it once NetworkPolicies are enforced
      // again.
      Trees.delete(layout.cniConfiguration(place.name()));
    }
  }

  /**
   * Reissues expired or missing certificates while the cluster is running; components reload the
   * files automatically.
   *
   * @return whether any certificate was issued
   */
  public boolean renewCertificates() throws IOException {
    Map<Path, FileTime> before = certificateTimes();
    PkiDirectory pki = issue();
    if (certificateTimes().equals(before)) {
      // 'kontiki pki' may have reissued the kubeconfig's client certificate.
      if (spec.kubeconfig().isPresent()) {
        new UserKubeconfig(spec.kubeconfig().get())
            .renew(new Kubeconfigs(pki, spec.site()).admin());
      }
      return false;
    }
    timeline.step("reissued certificates in " + layout.pki());
    if (!spec.site().isMachine()) {
      mergeKubeconfig(pki);
    }
    return true;
  }

  private Map<Path, FileTime> certificateTimes() throws IOException {
    Map<Path, FileTime> times = new TreeMap<>();
    try (Stream<Path> files = Files.walk(layout.pki())) {
      for (Path file : files.filter(one -> one.toString().endsWith(".crt")).toList()) {
        times.put(file, Files.getLastModifiedTime(file));
      }
    }
    return times;
  }

  /**
   * Creates missing or outdated certificates, all kubeconfigs and the kubelets' defaults. A worker
   * keeps the certificates it received when it joined.
   */
  public PkiDirectory issue() throws IOException {
    if (!spec.hasControlPlane() && !Clusters.hasJoined(spec)) {
      throw new IOException(
          "this host has not joined its cluster yet: run '"
              + Called.NAME
              + " join' again, with a token");
    }
    PkiDirectory pki =
        spec.hasControlPlane()
            ? PkiDirectory.create(layout.pki(), CertificateNames.plan(spec), InstantSource.system())
            : PkiDirectory.open(layout.pki());
    if (spec.hasControlPlane()) {
      SecretKeys.ensure(spec);
    }
    new Kubeconfigs(pki, spec.site()).write(spec);
    if (!spec.site().isMachine()) {
      NodeResolvConf.write(spec);
    }
    for (NodePlace place : spec.places()) {
      Engine.certify(layout, place.name());
      new KubeletFolder(spec, place.name()).prepare();
    }
    return pki;
  }

  private PkiDirectory makeCertificates() throws IOException {
    PkiDirectory pki = issue();
    timeline.step("certificates and kubeconfigs are in " + layout.pki());
    if (spec.hasControlPlane() && SecretKeys.arePlain(layout.pki())) {
      timeline.step(SecretKeys.PLAIN_HINT);
    }
    return pki;
  }

  private Void makeNetwork() throws IOException {
    Site site = spec.site();
    if (site.isMachine() || !Fabric.isComplete(spec)) {
      Fabric.build(spec);
    }
    for (String chain : IptablesFirewall.allow(spec)) {
      timeline.step(chain + " drops by default: added rules for the cluster's own traffic");
    }
    if (!site.isMachine()) {
      OutboundAccess.apply(spec);
      checkFirewall();
    }
    timeline.step(
        site.isMachine()
            ? "network is prepared: pods " + site.podRange() + ", services " + site.serviceRange()
            : "network is built: bridge "
                + Addresses.BRIDGE
                + ", nodes "
                + String.join(", ", spec.places().stream().map(NodePlace::name).toList())
                + (spec.outbound() ? ", with outbound access" : ", isolated"));
    return null;
  }

  /** Fails early if a firewall blocks the nodes from the API server's port. */
  private void checkFirewall() throws IOException {
    List<FirewallAdvice> advice = FirewallAdvice.internal(spec);
    if (advice.isEmpty()) {
      return;
    }
    String node = "--net=" + Fabric.namespace(spec.places().getFirst().name());
    String port = Integer.toString(spec.site().serverPort());
    CommandRunner.Result probe =
        CommandRunner.tryRun(
            "", List.of("nsenter", node, "busybox", "nc", "-w", "2", spec.site().address(), port));
    // Before the API server listens, an open port refuses the connection.
    if (probe.errors().matches("(?s).*(timed out|No route to host|Permission denied).*")) {
      throw new IOException(
          "the host's firewall blocks the nodes from the API server: run the commands in the"
              + " warning above, then '"
              + Called.NAME
              + " up' again");
    }
  }

  private void mergeKubeconfig(PkiDirectory pki) throws IOException {
    Path file = UserKubeconfig.locate();
    ClusterSpec withFile = spec.withKubeconfig(file);
    withFile.write(layout.spec());
    withFile.write(Layout.POINTER);
    new UserKubeconfig(file).merge(new Kubeconfigs(pki, spec.site()).admin());
    timeline.step("context " + Kubeconfigs.CONTEXT + " is in " + file);
  }

  /** Returns a task's result, or rethrows its original exception. */
  private static <T> T result(Future<T> task) throws IOException, InterruptedException {
    try {
      return task.get();
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw new IOException("a step failed", failed);
      }
    }
  }

  /** Supplies a value, blocking until it is available. */
  interface Awaited<T> {
    T value() throws IOException, InterruptedException;
  }
}
