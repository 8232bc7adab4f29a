package kontiki.node.host;

import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import kontiki.node.host.bringup.Clusters;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.join.Introduction;
import kontiki.node.host.plane.SealedAuthorities;
import kontiki.node.host.plane.StoreMembers;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code kontiki init phase upload-certs}: uploads the keys that an additional control plane needs,
 * encrypted and for two hours.
 */
@Command(
    name = "upload-certs",
    mixinStandardHelpOptions = true,
    description = {
      "Let other control planes join for 2 hours: upload the cluster's CA keys, encrypted,",
      "to the kubeadm-certs Secret, and print the decryption key. Requires root."
    },
    footer = {
      "",
      "Example that prints the full join command for another control plane:",
      "  key=$(sudo " + Called.IN_HELP + " init phase upload-certs | tail -n 1)",
      "  sudo " + Called.IN_HELP + " token create --print-join-command --certificate-key $key"
    })
final class UploadCertsCommand implements Callable<Integer> {
  private static final Duration LIFE = Duration.ofHours(2);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--certificate-key",
      paramLabel = "KEY",
      description = "The encryption key: 64 hexadecimal digits (default: random).")
  private @Nullable String key;

  @Option(
      names = "--upload-certs",
      hidden = true,
      description = "Accepted for compatibility with kubeadm.")
  boolean upload;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(spec, key);
    Path folder = Clusters.folder(dataDirectory);
    ClusterSpec cluster =
        Clusters.in(folder)
            .filter(one -> one.hasControlPlane() && one.site().isMachine())
            .orElseThrow(() ->
                new IOException(
                    "this host is not a control plane created by '"
                        + Called.NAME
                        + " init': run this command on one"));
    PrintWriter out = spec.commandLine().getOut();
    try (ApiClient api = ApiClient.connect(KubeConfig.load(Kubeconfigs.ownOf(cluster)))) {
      new Introduction(api)
          .write(cluster.site(), cluster.waysIn(), PkiDirectory.open(cluster.layout().pki()));
      String made = share(cluster, api, key);
      out.println(
          "Certificate key for joining control planes (valid for 2 hours; keep it secret):");
      out.println(made);
      out.flush();
    }
    return 0;
  }

  /** Rejects a malformed certificate key. */
  static void check(CommandSpec command, @Nullable String key) {
    if (key != null && !SealedAuthorities.isKey(key)) {
      throw new ParameterException(
          command.commandLine(),
          "--certificate-key must be 64 hexadecimal digits; " + SealedAuthorities.NEW_KEY);
    }
  }

  /**
   * Encrypts and uploads the certificates.
   *
   * @param wanted the encryption key; null for a random one
   * @return the key used
   */
  static String share(ClusterSpec cluster, ApiClient api, @Nullable String wanted)
      throws IOException, InterruptedException {
    PkiDirectory pki = PkiDirectory.open(cluster.layout().pki());
    Site site = cluster.site();
    try (StoreMembers members =
        StoreMembers.connect(List.of(StoreMembers.clientUrl(site.address())), pki)) {
      members.move(StoreMembers.peerUrl("127.0.0.1"), StoreMembers.peerUrl(site.address()));
    }
    String key = wanted == null ? SealedAuthorities.newKey() : wanted;
    // This token grants no access. It owns the Secret, which is garbage-collected when the token
    // expires.
    BootstrapToken clock =
        TokenCommand.random(
            "Proxy for managing TTL for the kubeadm-certs secret",
            List.of(),
            List.of(),
            Optional.of(Instant.now().plus(LIFE)));
    Secret owner = TokenCommand.create(api, clock);
    new Introduction(api).share(SealedAuthorities.seal(SealedAuthorities.read(pki), key), owner);
    return key;
  }
}
