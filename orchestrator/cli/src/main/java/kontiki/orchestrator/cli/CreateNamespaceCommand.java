package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import kontiki.orchestrator.api.tree.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl create namespace}. */
@Command(
    name = "namespace",
    aliases = "ns",
    mixinStandardHelpOptions = true,
    description = "Create a namespace.",
    footer = {"", "Examples:", "  kontiki ctl create namespace shop"})
final class CreateNamespaceCommand implements Callable<Integer> {
  @Mixin private final ClusterOptions cluster = new ClusterOptions();
  @Mixin private final WriteOptions write = new WriteOptions();

  @Parameters(paramLabel = "NAME")
  private String name = "";

  @Override
  public Integer call() throws IOException {
    JsonObject namespace = Discovery.NAMESPACES.newObject(name);
    namespace.put("spec", new JsonObject()).put("status", new JsonObject());
    write.create(cluster, Discovery.NAMESPACES, namespace);
    return 0;
  }
}
