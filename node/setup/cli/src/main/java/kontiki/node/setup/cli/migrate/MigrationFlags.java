package kontiki.node.setup.cli.migrate;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that describe the cluster to migrate. */
final class MigrationFlags {
  @Option(
      names = "--kubernetes-dir",
      paramLabel = "DIR",
      description =
          "kubeadm's directory, with the static pod manifests in manifests or manifests.stopped"
              + " (default: /etc/kubernetes).")
  Path kubernetesDirectory = Path.of("/etc/kubernetes");

  @Option(
      names = "--snapshot",
      paramLabel = "FILE",
      description = "Read a file from 'etcdctl snapshot save' instead of the running etcd.")
  @Nullable Path snapshot;

  @Option(
      names = "--node-name",
      paramLabel = "NAME",
      description = "This host's Node (default: the one with the API server's address).")
  @Nullable String nodeName;

  @Option(
      names = "--pod-network-cidr",
      paramLabel = "CIDR",
      description = "The pod CIDR (default: the controller manager's --cluster-cidr).")
  @Nullable String podCidr;

  @Option(
      names = "--kubelet-insecure-tls",
      description =
          "Do not verify the serving certificates of the existing kubelets, which kubeadm leaves"
              + " self-signed. Nodes that join later are always verified.")
  boolean kubeletInsecureTls;

  @Option(
      names = "--skip-key",
      paramLabel = "KEY",
      description =
          "Leave out an etcd key, or all keys below it if it ends with a slash. Repeatable.")
  List<String> skippedKeys = new ArrayList<>();

  @Option(
      names = "--skip-flag",
      paramLabel = "NAME",
      description =
          "Leave out a flag of the old control plane, named without dashes, or a field of"
              + " kubelet-config. Repeatable.")
  List<String> skippedFlags = new ArrayList<>();
}
