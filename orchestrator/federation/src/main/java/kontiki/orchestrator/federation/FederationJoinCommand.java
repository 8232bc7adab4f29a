package kontiki.orchestrator.federation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.agent.AgentCertificateRequester;
import kontiki.orchestrator.federation.agent.AgentConfig;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationInstaller;
import kontiki.orchestrator.federation.api.JoinToken;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki federation join}. */
@Command(
    name = "join",
    description = {
      "Join this cluster to a hub.",
      "The agent's key and certificate are stored in a Secret in this cluster. Joining again keeps"
          + " the options that are not specified."
    },
    footer = {
      "",
      "Example:",
      "  kontiki federation join east.token --context east --namespaces shop"
    })
final class FederationJoinCommand extends AbstractFederationCommand {
  private static final int MAX_TOKEN_BYTES = 1 << 20;

  @Parameters(
      paramLabel = "FILE",
      description = "The file with the token, or - for standard input.")
  private String file = "";

  @Option(
      names = "--namespaces",
      split = ",",
      paramLabel = "NAME",
      description = "Accept only objects in these namespaces (default: all objects).")
  private @Nullable List<String> namespaces;

  @Option(
      names = "--pod-cidr",
      split = ",",
      paramLabel = "CIDR",
      description =
          "The pod CIDRs to report (default: from the ConfigMap kubeadm-config, or else from the"
              + " nodes).")
  private List<String> podCidrs = new ArrayList<>();

  @Override
  void run(ClusterClient member) throws IOException, InterruptedException {
    JoinToken token = readToken();
    AgentConfig config = configure(AgentConfig.load(member).orElseGet(AgentConfig::empty), token);
    FederationInstaller.installMember(member);
    out().println("Waiting for a certificate from the hub at " + token.server());
    try (ClusterClient hub = new ClusterClient(token.kubeconfig())) {
      config = AgentCertificateRequester.request(hub, config);
    } catch (ApiException e) {
      if (e.code() == 401) {
        throw new IOException(
            "the hub rejected the token, because it is wrong, expired or replaced; create one with"
                + " 'kontiki federation token'",
            e);
      }
      throw e;
    }
    member.save(ApiKind.SECRET, config.secret());
    String scope =
        config.namespaces().isEmpty()
            ? "any object"
            : "objects in the namespaces " + String.join(", ", config.namespaces());
    out()
        .println(
            "Joined as " + token.cluster() + ". The hub can create " + scope + " in this cluster.");
    out().println("Next, run 'kontiki federation agent' with this kubeconfig context.");
  }

  private AgentConfig configure(AgentConfig existing, JoinToken token) throws IOException {
    if (!existing.cluster().isEmpty() && !existing.cluster().equals(token.cluster())) {
      throw new IOException(
          "this cluster has joined as %s, but the token is for %s; check --context, or run 'kontiki federation leave' first"
              .formatted(existing.cluster(), token.cluster()));
    }
    AgentConfig config = existing.withHub(token);
    if (namespaces != null) {
      checkUsage(
          !namespaces.isEmpty()
              && namespaces.stream().allMatch(name -> Names.dnsLabel(name).isEmpty()),
          "--namespaces must be namespace names, separated by commas");
      config = config.withNamespaces(namespaces);
    }
    checkUsage(
        podCidrs.stream().allMatch(IpAddresses::isCidr),
        "--pod-cidr must be a CIDR, such as 10.244.0.0/16");
    return podCidrs.isEmpty() ? config : config.withPodCidrs(podCidrs);
  }

  private JoinToken readToken() throws IOException {
    // The message omits the argument, which may be the token itself.
    checkUsage(
        file.equals("-") || Files.isReadable(Path.of(file)),
        "cannot read the token file; specify its path, or - for standard input");
    try (InputStream input = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
      return JoinToken.parse(TextFiles.decode(input.readNBytes(MAX_TOKEN_BYTES), file));
    }
  }
}
