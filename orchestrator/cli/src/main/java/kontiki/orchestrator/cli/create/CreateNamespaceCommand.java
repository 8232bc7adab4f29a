package kontiki.orchestrator.cli.create;

import java.io.IOException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.DryRunOutputOptions;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl create namespace}. */
@Command(
    name = "namespace",
    aliases = "ns",
    description = "Create a namespace.",
    footer = {"", "Examples:", "  kontiki ctl create namespace shop"})
final class CreateNamespaceCommand extends AbstractCtlCommand {
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Parameters(paramLabel = "NAME", description = "The namespace's name.")
  private String name = "";

  @Override
  public Integer call() throws IOException {
    JsonObject namespace = ResourceDiscovery.NAMESPACES.newObject(name);
    namespace.put("spec", new JsonObject()).put("status", new JsonObject());
    write.create(cluster, ResourceDiscovery.NAMESPACES, namespace);
    return 0;
  }
}
