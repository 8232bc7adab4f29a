package kontiki.orchestrator.cli.create;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.DryRunOutputOptions;
import kontiki.orchestrator.cli.FilenameOptions;
import kontiki.orchestrator.cli.SubcommandPreprocessor;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kontiki ctl create}: creates objects from manifests, or one object from flags. */
@Command(
    name = "create",
    preprocessor = SubcommandPreprocessor.class,
    description = "Create objects from files or flags; an existing object is an error.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl create -f pod.yaml",
      "  kontiki ctl create deployment web --image nginx"
    },
    subcommands = {
      CreateDeploymentCommand.class,
      CreateNamespaceCommand.class,
      CreateConfigMapCommand.class,
      CreateSecretCommand.class,
      CreateBindingCommand.Namespaced.class,
      CreateBindingCommand.ClusterWide.class,
      CreateQuotaCommand.class
    })
public final class CreateCommand extends AbstractCtlCommand {
  @Mixin private final FilenameOptions files = new FilenameOptions();
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<JsonObject> documents = files.readRequired();
    try (CtlApiConnection session = cluster.open()) {
      forEach(
          documents, document -> files.write(session, document, () -> create(session, document)));
      return exitCode();
    }
  }

  private void create(CtlApiConnection session, JsonObject document) {
    ResourceDiscovery.Resource resource = ManifestReader.resource(session, document);
    String namespace = cluster.resolveNamespace(session, document, resource);
    write.report(write.create(session, resource.path(namespace), document), "created");
  }
}
