package kontiki.orchestrator.federation;

import static kontiki.orchestrator.federation.api.ObjectFields.name;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.GoDurationConverter;
import kontiki.orchestrator.client.Connection;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationInstaller;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.hub.MemberRegistry;
import kontiki.pki.ca.Pem;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki federation token}. */
@Command(
    name = "token",
    description = "Register a cluster on the hub, and print a token with which it can join once.",
    footer = {"", "Example:", "  kontiki federation token east --label stage=canary > east.token"})
final class FederationTokenCommand extends AbstractFederationCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The member's name.")
  private String cluster = "";

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "A label for the ClusterProfile; can be repeated.")
  private Map<String, String> labels = new LinkedHashMap<>();

  @Option(
      names = "--hub-url",
      paramLabel = "URL",
      description = "The hub's API server as the member reaches it (default: from the kubeconfig).")
  private @Nullable String url;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = GoDurationConverter.class,
      description = "How long the token is valid (default: 1h).")
  private Duration ttl = Duration.ofHours(1);

  @Override
  void run(ClusterClient hub) throws IOException, InterruptedException {
    FederationNames.checkName(cluster);
    checkUsage(ttl.toMinutes() >= 10, "--ttl must be at least 10m");
    Connection connection = kubeconfig.load().connection();
    String server = url == null ? connection.server().toString() : url;
    checkUsage(server.matches("https://\\S+"), "--hub-url must have the form https://HOST:PORT");
    // Encode the certificates again, because a CA file can contain its private key too.
    String ca =
        Pem.certificates(connection.authority().pem(), "the hub's CA").stream()
            .map(Pem::encode)
            .collect(Collectors.joining());
    FederationInstaller.installHub(hub);
    MemberRegistry registry = new MemberRegistry(hub);
    checkStaysSelected(hub);
    registry.register(cluster, labels);
    out().println(registry.issueToken(cluster, server, ca, ttl).encode());
  }

  /** A member loses the objects of a ManifestSet that no longer selects it. */
  private void checkStaysSelected(ClusterClient hub) throws IOException {
    Optional<JsonObject> member =
        hub.find(ApiKind.CLUSTER_PROFILE, FederationNames.NAMESPACE, cluster)
            .filter(MemberRegistry::hasJoined);
    if (member.isEmpty()) {
      return;
    }
    JsonObject before = member.get().objectOrEmpty("metadata", "labels");
    JsonObject after = before.deepCopy();
    labels.forEach(after::put);
    for (JsonObject object : hub.list(ApiKind.MANIFEST_SET, "", "")) {
      ManifestSet set = ManifestSet.of(object);
      if (!set.isEmpty() && set.mayUse(before) && !set.mayUse(after)) {
        throw new IOException(
            ("with these labels, the ManifestSet %s would no longer select %s, and would delete its"
                 + " objects there; if you want that, change the labels of the ClusterProfile with"
                 + " 'kontiki ctl label'")
                .formatted(name(object), cluster));
      }
    }
  }
}
