package kontiki.orchestrator.cli.create;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.DryRunOutputOptions;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of {@code create rolebinding} and {@code create clusterrolebinding}. */
abstract class CreateBindingCommand extends AbstractCtlCommand {
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Parameters(paramLabel = "NAME", description = "The binding's name.")
  private String name = "";

  @Option(names = "--clusterrole", paramLabel = "NAME", description = "The ClusterRole to grant.")
  String clusterRole = "";

  @Option(names = "--user", paramLabel = "NAME", description = "A user who gets the role.")
  private List<String> users = List.of();

  @Option(names = "--group", paramLabel = "NAME", description = "A group that gets the role.")
  private List<String> groups = List.of();

  @Option(
      names = "--serviceaccount",
      paramLabel = "NAMESPACE:NAME",
      description = "A ServiceAccount that gets the role.")
  private List<String> accounts = List.of();

  @Command(
      name = "rolebinding",
      description = "Grant a role in a namespace.",
      footer = {
        "",
        "Examples:",
        "  kontiki ctl create rolebinding developers --clusterrole edit --group developers -n shop"
      })
  static final class Namespaced extends CreateBindingCommand {
    @Option(names = "--role", paramLabel = "NAME", description = "The Role to grant.")
    private String role = "";

    @Override
    public Integer call() throws IOException {
      if (role.isEmpty() == clusterRole.isEmpty()) {
        throw usageError("specify one of --role and --clusterrole");
      }
      return create(
          ResourceDiscovery.ROLE_BINDINGS,
          role.isEmpty() ? "ClusterRole" : "Role",
          role + clusterRole);
    }
  }

  @Command(
      name = "clusterrolebinding",
      description = "Grant a ClusterRole in the whole cluster.",
      footer = {
        "",
        "Examples:",
        "  kontiki ctl create clusterrolebinding viewers --clusterrole view --user alice"
      })
  static final class ClusterWide extends CreateBindingCommand {
    @Override
    public Integer call() throws IOException {
      if (clusterRole.isEmpty()) {
        throw usageError("specify --clusterrole");
      }
      return create(ResourceDiscovery.CLUSTER_ROLE_BINDINGS, "ClusterRole", clusterRole);
    }
  }

  final int create(ResourceDiscovery.Resource resource, String roleKind, String roleName)
      throws IOException {
    Function<String, JsonObject> reference =
        kind -> JsonObject.of("apiGroup", resource.group(), "kind", kind);
    JsonArray subjects = new JsonArray();
    users.forEach(user -> subjects.append(reference.apply("User").put("name", user)));
    groups.forEach(group -> subjects.append(reference.apply("Group").put("name", group)));
    for (String account : accounts) {
      if (!account.matches("[^:]+:[^:]+")) {
        throw usageError("--serviceaccount must be NAMESPACE:NAME");
      }
      String[] parts = account.split(":", 2);
      subjects.append(
          JsonObject.of("kind", "ServiceAccount", "name", parts[1], "namespace", parts[0]));
    }
    JsonObject binding =
        resource.newObject(name).put("roleRef", reference.apply(roleKind).put("name", roleName));
    write.create(
        cluster, resource, binding.putUnlessNull("subjects", subjects.isEmpty() ? null : subjects));
    return 0;
  }
}
