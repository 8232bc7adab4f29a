package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import kontiki.orchestrator.api.tree.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kontiki ctl create}: creates objects from manifests, or one object from flags. */
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    preprocessor = VerbPreprocessor.class,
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
      CreateSecretCommand.class
    })
final class CreateCommand implements Callable<Integer> {
  @Mixin private final ClusterOptions cluster = new ClusterOptions();
  @Mixin private final FileOptions files = new FileOptions();
  @Mixin private final WriteOptions write = new WriteOptions();

  @Override
  public Integer call() throws IOException {
    List<JsonObject> documents = files.readRequired();
    try (Session session = cluster.open()) {
      for (JsonObject document : documents) {
        Discovery.Resource resource = Documents.resource(session, document);
        String namespace =
            Documents.namespace(session, document, resource, cluster.namesNamespace());
        if (resource.namespaced()) {
          document.ensureObject("metadata").put("namespace", namespace);
        }
        write.report(write.create(session, resource.path(namespace), document), "created");
      }
      return 0;
    }
  }
}
