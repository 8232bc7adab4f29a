package kontiki.node.setup.bootstrap.teardown;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import kontiki.base.files.DurableFiles;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.network.NodeBridgeNetwork;
import kontiki.node.setup.host.processes.ClusterCgroups;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.host.system.VolumeDirectory;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Removes one node of {@code up} from the host, in any state, and leaves the others running. No
 * supervisor may still manage the node. Idempotent.
 */
public final class NodeTeardown {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;
  private final String node;

  public NodeTeardown(ClusterSpec spec, String node) {
    this.spec = spec;
    this.layout = spec.layout();
    this.node = node;
  }

  /** Records that the spec's nodes are on the host, before a spec with fewer is written. */
  public static void recordRemoval(ClusterSpec before) throws IOException {
    byte[] count = Integer.toString(before.nodes()).getBytes(StandardCharsets.US_ASCII);
    DurableFiles.write(before.layout().nodeRemoval(), count, null);
  }

  /** Adds the nodes that have left the spec, but may still be on the host. */
  public static ClusterSpec withRemovedNodes(ClusterSpec spec) throws IOException {
    Path file = spec.layout().nodeRemoval();
    return Files.exists(file)
        ? spec.withNodes(Math.max(spec.nodes(), Integer.parseInt(Files.readString(file).strip())))
        : spec;
  }

  /** Stops the node's processes and pods, and removes its mounts, cgroups and network. */
  public void stop(Consumer<String> progress) throws IOException, InterruptedException {
    String runtime = ContainerdSetup.componentName(node);
    processes(name -> !name.equals(runtime)).forEach(process -> process.stop(STOP_TIMEOUT));
    if (ContainerdSetup.responds(layout.runtimeSocket(node))) {
      var _ = new TeardownPodStopper(layout.runtimeSocket(node), Long.MAX_VALUE, progress).call();
    }
    List<ProcessIdentity> remaining = new ArrayList<>(processes(_ -> true));
    remaining.addAll(ClusterCgroups.processes(spec.slot(), node));
    remaining.forEach(ProcessIdentity::kill);
    if (!Poller.until(STOP_TIMEOUT, () -> remaining.stream().noneMatch(ProcessIdentity::isAlive))) {
      throw new IOException("a process of " + node + " did not exit: run this command again");
    }
    HostMounts.detachBelow(layout.node(node));
    RuntimeLeftoverCleanup.removeForNode(layout, node);
    ClusterCgroups.remove(spec.slot(), node);
    NodeBridgeNetwork.removeNode(spec, node);
  }

  /** Includes the children of the node's components, such as containerd's shims. */
  private List<ProcessIdentity> processes(Predicate<String> component) {
    return new ClusterProcessFinder(spec.id())
        .all().stream()
            .filter(process ->
                process
                    .variable(ClusterSpec.COMPONENT_VARIABLE)
                    .filter(name -> name.startsWith(node + "/") && component.test(name))
                    .isPresent())
            .toList();
  }

  /** Deletes the stopped node's directory and credentials. Its component logs are kept. */
  public void removeFiles() throws IOException {
    PkiDirectory pki = PkiDirectory.open(layout.pki());
    for (CertificateSet set : List.of(CertificateSet.API_SERVER_NODE, CertificateSet.NODE)) {
      for (String name : List.of(node, node + "-client")) {
        Files.deleteIfExists(pki.certificate(set, name));
        Files.deleteIfExists(pki.key(set, name));
      }
    }
    Files.deleteIfExists(layout.kubeconfig(node + "-kubelet"));
    Files.deleteIfExists(layout.kubeconfig(node + "-proxy"));
    new VolumeDirectory(layout).delete(node);
    DirectoryTrees.delete(layout.node(node));
  }
}
