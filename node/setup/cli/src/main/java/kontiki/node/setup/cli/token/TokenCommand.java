package kontiki.node.setup.cli.token;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.cli.GroupCommand;
import kontiki.base.cli.TextColumns;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.join.DiscoveredCluster;
import kontiki.node.setup.cli.AdminKubeconfig;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.component.DurationFlag;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.orchestrator.controllers.bootstrap.ClusterInfo;
import kontiki.orchestrator.controllers.bootstrap.DetachedSignature;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.SecretCipher;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code kontiki token}: manages bootstrap tokens with the interface of {@code kubeadm token}. */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description =
        "Create, list and delete the bootstrap tokens that nodes use to join this cluster.",
    subcommands = {
      TokenCommand.Create.class,
      TokenCommand.ListTokens.class,
      TokenCommand.Delete.class
    },
    footer = {
      "",
      "Examples:",
      "  sudo "
          + ProgramName.IN_HELP
          + " token create --print-join-command   run its output on the new node",
      "  sudo " + ProgramName.IN_HELP + " token list",
      "  sudo " + ProgramName.IN_HELP + " token delete abcdef"
    })
public final class TokenCommand extends GroupCommand {
  private static final String CHARACTERS = "abcdefghijklmnopqrstuvwxyz0123456789";
  private static final int ID_LENGTH = 6;
  private static final int SECRET_LENGTH = 16;

  /**
   * Builds a token.
   *
   * @param text the ID and secret; null for random ones
   * @param ttl zero if the token never expires
   */
  public static BootstrapToken newToken(
      @Nullable String text,
      String description,
      List<String> usages,
      List<String> groups,
      Duration ttl) {
    BootstrapToken parsed =
        BootstrapToken.parse(text == null ? random(ID_LENGTH) + "." + random(SECRET_LENGTH) : text);
    Optional<Instant> expiration =
        ttl.isZero() ? Optional.empty() : Optional.of(Instant.now().plus(ttl));
    return new BootstrapToken(
        parsed.id(), parsed.secret(), description, usages, groups, expiration);
  }

  private static String random(int length) {
    SecureRandom random = new SecureRandom();
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append(CHARACTERS.charAt(random.nextInt(CHARACTERS.length())));
    }
    return text.toString();
  }

  private static Resource<Secret> secrets(ApiClient api) {
    return api.resource(Secret.class).inNamespace(BootstrapToken.NAMESPACE);
  }

  @Command(
      name = "create",
      description = "Create a token and print it.",
      footer = {
        "",
        "Example:",
        "  sudo " + ProgramName.IN_HELP + " token create --ttl 2h --print-join-command"
      })
  static final class Create extends HostCommand {
    @Mixin private KubeconfigOptions kubeconfig = new KubeconfigOptions();

    @Parameters(
        arity = "0..1",
        paramLabel = "TOKEN",
        description = "The token to create, such as abcdef.0123456789abcdef (default: random).")
    private @Nullable String token;

    @Option(
        names = "--ttl",
        defaultValue = "24h",
        paramLabel = "DURATION",
        converter = DurationFlag.class,
        description = "How long the token is valid; 0s never expires (default: 24h).")
    private Duration ttl = Duration.ofHours(24);

    @Option(
        names = "--usages",
        split = ",",
        paramLabel = "USAGE",
        description = "signing, authentication or both (default).")
    private List<String> usages = List.of(BootstrapToken.SIGNING, BootstrapToken.AUTHENTICATION);

    @Option(
        names = "--groups",
        split = ",",
        paramLabel = "GROUP",
        description =
            "Extra groups that the token authenticates as (default: "
                + NodeJoinResourceWriter.BOOTSTRAP_GROUP
                + ").")
    private List<String> groups = List.of(NodeJoinResourceWriter.BOOTSTRAP_GROUP);

    @Option(
        names = "--description",
        paramLabel = "TEXT",
        description = "A description of how the token is used.")
    private String description = "";

    @Option(names = "--print-join-command", description = "Print the full join command.")
    private boolean printCommand;

    @Option(
        names = "--certificate-key",
        paramLabel = "KEY",
        description = {
          "With --print-join-command: print the command to join as a control plane.",
          "'init phase upload-certs' prints the key."
        })
    private @Nullable String certificateKey;

    @Override
    public Integer call() throws IOException {
      check();
      BootstrapToken created = newToken(token, description, usages, groups, ttl);
      try (ApiClient api = ApiClient.connect(AdminKubeconfig.load(spec, kubeconfig))) {
        String line = printCommand ? command(target(api), created) : created.text();
        create(api, created);
        out().println(line);
      }
      return 0;
    }

    private String command(DiscoveredCluster target, BootstrapToken created) {
      return certificateKey == null
          ? target.joinCommand(created)
          : target.joinCommand(created, certificateKey);
    }

    private void check() {
      checkCertificateKey(spec, certificateKey);
      if (certificateKey != null && !printCommand) {
        throw usageError("--certificate-key requires --print-join-command");
      }
      for (String usage : usages) {
        if (!List.of(BootstrapToken.SIGNING, BootstrapToken.AUTHENTICATION).contains(usage)) {
          throw usageError("--usages " + usage + ": use signing, authentication or both");
        }
      }
      for (String group : groups) {
        if (!group.matches("system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]")) {
          throw usageError(
              "--groups " + group + ": a bootstrap group must start with system:bootstrappers:");
        }
      }
    }

    private static DiscoveredCluster target(ApiClient api) throws IOException {
      ConfigMap info =
          api.resource(ConfigMap.class)
              .inNamespace(ClusterInfo.NAMESPACE)
              .find(ClusterInfo.NAME)
              .orElseThrow(() ->
                  new IOException(
                      "nodes cannot join this cluster: create a multi-node cluster with '%s init'"
                          .formatted(ProgramName.NAME)));
      DiscoveredCluster target =
          DiscoveredCluster.of(info.getData().getOrDefault(ClusterInfo.KUBECONFIG, ""));
      Optional<ClusterSpec> local =
          AdminKubeconfig.controlPlane().filter(one -> one.network().isHostNode());
      if (local.isPresent()
          && Files.readString(
                  PkiDirectory.open(local.get().layout().pki())
                      .caCertificate(CertificateSet.API_SERVER))
              .equals(target.caPem())) {
        // The API server in cluster-info may be down, but the local one is up.
        return new DiscoveredCluster(local.get().network().publicEndpoint(), target.caPem());
      }
      return target;
    }
  }

  /** Stores a new token in the cluster. */
  public static Secret create(ApiClient api, BootstrapToken token) throws IOException {
    try {
      Secret created = secrets(api).create(token.toSecret());
      sign(api, token);
      return created;
    } catch (ApiException failure) {
      if (failure.isAlreadyExists()) {
        throw new IOException(
            "token " + token.id() + " already exists: delete it, or choose another ID", failure);
      }
      throw failure;
    }
  }

  /**
   * Signs cluster-info so that nodes can use the token immediately. The controllers sign it too,
   * but not while they have no leader, which lasts a minute after a control plane is lost.
   */
  private static void sign(ApiClient api, BootstrapToken token) {
    Resource<ConfigMap> maps = api.resource(ConfigMap.class).inNamespace(ClusterInfo.NAMESPACE);
    Optional<String> content =
        maps.find(ClusterInfo.NAME).map(map -> map.getData().get(ClusterInfo.KUBECONFIG));
    if (content.isPresent() && token.usages().contains(BootstrapToken.SIGNING)) {
      String signature = DetachedSignature.sign(content.get(), token.id(), token.secret());
      maps.mergePatch(
          ClusterInfo.NAME,
          Map.of("data", Map.of(ClusterInfo.SIGNATURE_PREFIX + token.id(), signature)));
    }
  }

  @Command(
      name = "list",
      description = {
        "List the tokens and their remaining TTL.",
        "Only root on a control plane sees the part after the dot."
      },
      footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " token list"})
  static final class ListTokens extends HostCommand {

    @Mixin private KubeconfigOptions kubeconfig = new KubeconfigOptions();

    @Override
    public Integer call() throws IOException {
      List<List<String>> lines = new ArrayList<>();
      lines.add(List.of("TOKEN", "TTL", "EXPIRES", "USAGES", "DESCRIPTION", "EXTRA GROUPS"));
      try (ApiClient api = ApiClient.connect(AdminKubeconfig.load(spec, kubeconfig))) {
        Optional<SecretCipher> cipher = localCipher();
        secrets(api).listAll(ListOptions.fields("type=" + BootstrapToken.TYPE)).items().stream()
            .flatMap(secret -> BootstrapToken.of(secret, cipher).stream())
            .sorted(Comparator.comparing(BootstrapToken::id))
            .forEach(one -> lines.add(line(one, Instant.now())));
      }
      if (lines.size() > 1) {
        TextColumns.align(lines).forEach(out()::println);
      }
      return 0;
    }

    private Optional<SecretCipher> localCipher() throws IOException {
      Optional<Path> key =
          AdminKubeconfig.localCluster(kubeconfig)
              .map(cluster -> PkiDirectory.serviceAccountKey(cluster.layout().pki()))
              .filter(Files::isReadable);
      return key.isEmpty()
          ? Optional.empty()
          : Optional.of(
              SecretCipher.derive(Pem.privateKey(key.get()), SecretCipher.BOOTSTRAP_TOKENS));
    }

    static List<String> line(BootstrapToken token, Instant now) {
      return List.of(
          token.text(),
          token
              .expiration()
              .map(expiry -> formatTtl(Duration.between(now, expiry)))
              .orElse("<forever>"),
          token.expiration().map(Timestamps::format).orElse("<never>"),
          orNone(String.join(",", token.usages())),
          orNone(token.description()),
          orNone(String.join(",", token.groups())));
    }

    private static String orNone(String text) {
      return text.isEmpty() ? "<none>" : text;
    }

    /** Formats a duration as kubeadm does, with only the largest unit. */
    static String formatTtl(Duration left) {
      if (left.isNegative()) {
        return "<invalid>";
      }
      if (left.toSeconds() < 60) {
        return left.toSeconds() + "s";
      }
      if (left.toMinutes() < 60) {
        return left.toMinutes() + "m";
      }
      return left.toHours() < 24 ? left.toHours() + "h" : left.toDays() + "d";
    }
  }

  @Command(
      name = "delete",
      description = "Delete tokens. Nodes that joined with them are not affected.",
      footer = {"", "Example:", "  sudo " + ProgramName.IN_HELP + " token delete abcdef"})
  static final class Delete extends HostCommand {
    @Mixin private KubeconfigOptions kubeconfig = new KubeconfigOptions();

    @Parameters(arity = "1..*", paramLabel = "TOKEN", description = "Tokens or token IDs.")
    private List<String> tokens = List.of();

    @Override
    public Integer call() throws IOException {
      try (ApiClient api = ApiClient.connect(AdminKubeconfig.load(spec, kubeconfig))) {
        for (String token : tokens) {
          String id = token.matches("[a-z0-9]{6}") ? token : BootstrapToken.parse(token).id();
          if (!secrets(api).deleteIfPresent(BootstrapToken.secretName(id), DeleteOptions.DEFAULT)) {
            throw new IOException("token " + id + " not found");
          }
          out().println("bootstrap token \"" + id + "\" deleted");
        }
      }
      return 0;
    }
  }

  /** Rejects a malformed certificate key. */
  public static void checkCertificateKey(CommandSpec command, @Nullable String key) {
    if (key != null && !ControlPlaneCertBundle.isKey(key)) {
      throw new ParameterException(
          command.commandLine(),
          "--certificate-key must be 64 hexadecimal digits; "
              + ControlPlaneCertBundle.NEW_KEY_HINT);
    }
  }
}
