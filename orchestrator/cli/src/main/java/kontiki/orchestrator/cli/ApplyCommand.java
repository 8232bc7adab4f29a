package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.apply.LastAppliedAnnotation;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ObjectPatch;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.PatchType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code kontiki ctl apply}: creates or updates objects as {@code kubectl apply} does, so that the
 * two can alternate on one object.
 */
@Command(
    name = "apply",
    preprocessor = SubcommandPreprocessor.class,
    description = "Create or update objects from manifests.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl apply -f app.yaml",
      "  kontiki ctl apply -f manifests/ --server-side --force-conflicts",
      "  kontiki ctl apply -R -f manifests/ --dry-run=server"
    })
final class ApplyCommand extends AbstractCtlCommand {
  /** Only for this manager does the API server allow a switch from and to client-side apply. */
  private static final String SERVER_SIDE_MANAGER = "kubectl";

  private static final int MAX_TAKEOVER_ATTEMPTS = 5;

  @Mixin private final FilenameOptions files = new FilenameOptions();
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Option(
      names = "--server-side",
      description = "Use server-side apply, which fails if another manager owns a changed field.")
  private boolean serverSide;

  @Option(
      names = "--force-conflicts",
      description = "In a server-side apply, take ownership of fields that another manager owns.")
  private boolean force;

  @Option(
      names = "--field-manager",
      paramLabel = "NAME",
      description = "With --server-side: the field manager name (default: kubectl).")
  private String manager = SERVER_SIDE_MANAGER;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!serverSide && spec.commandLine().getParseResult().hasMatchedOption("--field-manager")) {
      throw usageError(
          "--field-manager needs --server-side, or the fields that others have applied would be"
              + " removed");
    }
    if (serverSide && write.isClientDryRun()) {
      throw usageError("--server-side needs the API server: use --dry-run=server");
    }
    List<JsonObject> documents = files.readRequired();
    try (CtlApiConnection session = cluster.open()) {
      List<JsonObject> results = new ArrayList<>();
      forEach(
          documents,
          document -> files.write(session, document, () -> results.add(apply(session, document))));
      if (write.printsObjects() && exitCode() == 0) {
        write.printAll(results);
      }
      return exitCode();
    }
  }

  private JsonObject apply(CtlApiConnection session, JsonObject document) {
    ResourceDiscovery.Resource resource = ManifestReader.resource(session, document);
    String namespace = cluster.resolveNamespace(session, document, resource);
    String name = ManifestReader.name(document);
    if (name.isEmpty()) {
      throw new IllegalArgumentException("metadata.name is required to apply an object");
    }
    String path = resource.path(namespace, name);
    JsonObject before = session.find(path).orElse(null);
    JsonObject annotated = document.deepCopy();
    annotated.ensureObject("metadata").ensureObject("annotations");
    LastAppliedAnnotation.update(annotated, annotated);
    JsonObject after;
    if (write.isClientDryRun()) {
      after = annotated;
    } else if (serverSide || lastApplied(annotated).isEmpty()) {
      // A client-side apply cannot record a manifest that is too large for the annotation.
      after = applyOnServer(session, path, document, before);
    } else if (before == null) {
      after =
          session.send(
              "POST",
              resource.path(namespace) + clientSideQuery(),
              CtlApiConnection.JSON,
              annotated);
    } else {
      ObjectPatch patch = ObjectPatch.of(original(before), annotated, before);
      after =
          patch.isEmpty()
              ? before
              : session.patch(path + clientSideQuery(), resource.kind(), patch);
    }
    if (!write.printsObjects()) {
      String outcome =
          before == null ? "created" : isUnchanged(before, after) ? "unchanged" : "configured";
      write.report(after, serverSide ? "serverside-applied" : outcome);
    }
    return after;
  }

  private String clientSideQuery() {
    return write.query(ClientSideFieldOwnership.MANAGER) + "&fieldValidation=Strict";
  }

  private static String lastApplied(JsonObject object) {
    return object.stringOrEmpty("metadata", "annotations", LastAppliedAnnotation.KEY);
  }

  /** Returns the manifest of the previous apply, or an empty object if there was none. */
  private static JsonObject original(JsonObject live) {
    try {
      return lastApplied(live).isEmpty() ? new JsonObject() : Json.parseObject(lastApplied(live));
    } catch (TreeSyntaxException e) {
      throw new IllegalStateException(
          "%s: the annotation %s is not a JSON object; remove it with 'kontiki ctl annotate'"
              .formatted(ObjectPrinter.name(live), LastAppliedAnnotation.KEY),
          e);
    }
  }

  private JsonObject applyOnServer(
      CtlApiConnection session, String path, JsonObject document, @Nullable JsonObject before) {
    JsonObject after = send(session, path, document);
    // Another manager's manifest may have only a part of the object.
    boolean takesOver = before != null && manager.equals(SERVER_SIDE_MANAGER) && !write.isDryRun();
    return takesOver && takeOver(session, path, after) ? send(session, path, document) : after;
  }

  private JsonObject send(CtlApiConnection session, String path, JsonObject document) {
    String query = write.query(manager) + "&fieldValidation=Strict&force=" + force;
    try {
      return session.send("PATCH", path + query, PatchType.APPLY.contentType(), document);
    } catch (ApiException e) {
      if (!e.isConflict() || force || document.stringAt("metadata", "resourceVersion") != null) {
        throw e;
      }
      throw new IllegalStateException(
          "%s: %s\nTo overwrite these fields, add --force-conflicts."
              .formatted(ObjectPrinter.name(document), e.getMessage()),
          e);
    }
  }

  /** Takes over the fields of a client-side apply, and returns whether there were any. */
  private boolean takeOver(CtlApiConnection session, String path, JsonObject live) {
    JsonObject current = live;
    for (int attempt = 1; ; attempt++) {
      try {
        Optional<JsonObject> transfer = ClientSideFieldOwnership.transferPatch(current, manager);
        transfer.ifPresent(patch ->
            session.send(
                "PATCH", path + write.query(manager), PatchType.MERGE.contentType(), patch));
        return transfer.isPresent();
      } catch (ApiException e) {
        if (!e.isConflict() || attempt == MAX_TAKEOVER_ATTEMPTS) {
          throw e;
        }
      }
      current = session.get(path);
    }
  }

  /** Ignores what changes with the owner of a field, and the status that controllers write. */
  private static boolean isUnchanged(JsonObject before, JsonObject after) {
    return content(before).equals(content(after));
  }

  private static JsonObject content(JsonObject object) {
    JsonObject copy = object.deepCopy();
    copy.remove("status");
    copy.ensureObject("metadata").remove("managedFields");
    copy.ensureObject("metadata").remove("resourceVersion");
    return copy;
  }
}
