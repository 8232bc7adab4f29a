package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code kontiki ctl apply}: applies manifests with server-side apply (KEP-555), which preserves
 * fields owned by other managers and reports conflicts.
 */
@Command(
    name = "apply",
    preprocessor = SubcommandPreprocessor.class,
    description = "Create or update objects from manifests (server-side apply).",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl apply -f app.yaml",
      "  kontiki ctl apply -f manifests/ --force-conflicts",
      "  kontiki ctl apply -R -f manifests/ --dry-run=server"
    })
final class ApplyCommand extends AbstractCtlCommand {
  @Mixin private final FilenameOptions files = new FilenameOptions();
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Option(
      names = "--force-conflicts",
      description = "Take ownership of fields that another manager owns.")
  private boolean force;

  @Option(
      names = "--field-manager",
      paramLabel = "NAME",
      description = "The field manager name (default: kontiki).")
  private String manager = "kontiki";

  @Override
  public Integer call() throws IOException {
    List<JsonObject> documents = files.readRequired();
    try (CtlApiConnection session = cluster.open()) {
      List<JsonObject> results = new ArrayList<>();
      for (JsonObject document : documents) {
        results.add(apply(session, document));
      }
      write.printAll(results);
      return 0;
    }
  }

  private JsonObject apply(CtlApiConnection session, JsonObject document) {
    ResourceDiscovery.Resource resource = ManifestReader.resource(session, document);
    String namespace =
        ManifestReader.namespace(session, document, resource, cluster.hasExplicitNamespace());
    String name = ManifestReader.name(document);
    if (name.isEmpty()) {
      throw new IllegalArgumentException("metadata.name is required to apply an object");
    }
    String path = resource.path(namespace, name);
    JsonObject before = session.find(path).orElse(null);
    JsonObject after = document;
    if (!write.isClientDryRun()) {
      String query = write.query(manager) + "&fieldValidation=Strict&force=" + force;
      after = session.send("PATCH", path + query, "application/apply-patch+yaml", document);
    } else if (resource.namespaced()) {
      document.ensureObject("metadata").put("namespace", namespace);
    }
    if (!write.printsObjects()) {
      write.report(
          after,
          before == null ? "created" : isUnchanged(before, after) ? "unchanged" : "configured");
    }
    return after;
  }

  /** A dry run does not change the resourceVersion, so it compares the content instead. */
  private boolean isUnchanged(JsonObject before, JsonObject after) {
    return write.isDryRun()
        ? before.equals(after)
        : Objects.equals(
            before.stringAt("metadata", "resourceVersion"),
            after.stringAt("metadata", "resourceVersion"));
  }
}
