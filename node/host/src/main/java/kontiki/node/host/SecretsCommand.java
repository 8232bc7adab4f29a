package kontiki.node.host;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import kontiki.kvstore.api.KvClient;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.bringup.MachineLock;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.SecretKeys;
import kontiki.node.host.plane.ServerWatch;
import kontiki.node.host.plane.StoreMembers;
import kontiki.node.host.secrets.KeyRotation;
import kontiki.node.host.secrets.StoredSecrets;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kontiki secrets}: manages the key that encrypts Secrets at rest. */
@Command(
    name = "secrets",
    mixinStandardHelpOptions = true,
    description = {
      "Secrets are encrypted at rest. These commands show which key is in use, and rotate it",
      "while the cluster is running."
    },
    subcommands = {SecretsCommand.Status.class, SecretsCommand.Rotate.class},
    footer = {
      "",
      "Examples:",
      "  sudo " + Called.IN_HELP + " secrets status",
      "  sudo " + Called.IN_HELP + " secrets rotate"
    })
public final class SecretsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  public SecretsCommand() {}

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getOut());
    return 0;
  }

  /** A picocli mixin that selects the cluster. */
  static final class Place {
    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
    private @Nullable Path dataDirectory;

    ClusterSpec cluster() throws IOException {
      Path folder = Clusters.folder(dataDirectory);
      return Clusters.in(folder)
          .filter(ClusterSpec::hasControlPlane)
          .orElseThrow(() -> new IOException("there is no control plane in " + folder));
    }
  }

  /** {@code kontiki secrets status}. */
  @Command(
      name = "status",
      mixinStandardHelpOptions = true,
      description = {
        "Count the stored Secrets by encryption key. Requires root.",
        "The exit code is 1 if any Secret is not encrypted."
      },
      footer = {"", "Example:", "  sudo " + Called.IN_HELP + " secrets status"})
  static final class Status implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Place place = new Place();

    @Override
    public Integer call() throws IOException {
      ClusterSpec cluster = place.cluster();
      PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
      Optional<SecretKeys.Key> inUse = SecretKeys.read(SecretKeys.in(pki.root())).inUse();
      PrintWriter out = spec.commandLine().getOut();
      out.println(
          inUse
              .map(key -> "New secrets are encrypted with " + key.name() + ".")
              .orElse("New secrets are not encrypted."));
      Map<String, Integer> count;
      try (KvClient store = StoreMembers.client(StoreMembers.serving(cluster), pki)) {
        count = new StoredSecrets(store).count();
      }
      count.forEach((key, secrets) ->
          out.println((key.equals(StoredSecrets.PLAIN) ? "not encrypted" : key) + ": " + secrets));
      boolean hasPlain = count.containsKey(StoredSecrets.PLAIN);
      if (hasPlain) {
        out.println("Run '" + Called.NAME + " secrets rotate' to encrypt them all.");
      }
      out.flush();
      return hasPlain ? Main.FAILED : 0;
    }
  }

  /** {@code kontiki secrets rotate}. */
  @Command(
      name = "rotate",
      mixinStandardHelpOptions = true,
      description = {
        "Re-encrypt all Secrets with a new key, without downtime: add the key to every API server,"
            + " switch them to it, then rewrite each Secret. Also encrypts the Secrets of a cluster"
            + " created by an earlier release. Requires root.",
        "If it is interrupted, run it again to resume."
      },
      footer = {"", "Example:", "  sudo " + Called.IN_HELP + " secrets rotate"})
  static final class Rotate implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private Place place = new Place();

    @Override
    public Integer call() throws IOException, InterruptedException {
      ClusterSpec cluster = place.cluster();
      PrintWriter out = spec.commandLine().getOut();
      PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
      KubeConfig own = new Kubeconfigs(pki, cluster.site()).admin();
      try (MachineLock lock = MachineLock.take();
          KvClient store = StoreMembers.client(StoreMembers.serving(cluster), pki)) {
        assert lock != null;
        String key =
            new KeyRotation(
                    pki,
                    own,
                    servers(cluster, own),
                    new StoredSecrets(store),
                    what -> {
                      out.println(what);
                      out.flush();
                    })
                .run();
        out.println("All secrets are encrypted with " + key + ".");
        out.flush();
      }
      return 0;
    }

    private static List<String> servers(ClusterSpec cluster, KubeConfig own) {
      if (!cluster.site().isMachine()) {
        return List.of("https://127.0.0.1:" + cluster.site().serverPort());
      }
      try (ApiClient api = ApiClient.connect(own)) {
        return ServerWatch.living(api).stream().map(server -> "https://" + server).toList();
      }
    }
  }
}
