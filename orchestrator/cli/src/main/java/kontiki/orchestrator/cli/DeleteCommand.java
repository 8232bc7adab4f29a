package kontiki.orchestrator.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.base.cli.ClusterNames;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl delete}: deletes objects and waits until they are gone. */
@Command(
    name = "delete",
    description = "Delete objects, and wait until they are gone.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl delete pod web-0 web-1",
      "  kontiki ctl delete -f app.yaml",
      "  kontiki ctl delete pods -l app=web --wait=false",
      "  kontiki ctl delete pod web-0 --force --grace-period=0"
    })
final class DeleteCommand extends AbstractCtlCommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  @Mixin private final FilenameOptions files = new FilenameOptions();
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Parameters(
      arity = "0..*",
      paramLabel = "TYPE NAME... | TYPE/NAME",
      description = "The objects to delete.")
  private List<String> arguments = List.of();

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Delete only the objects that match this label selector, also with -f.")
  private @Nullable String selector;

  @Option(names = "--all", description = "Delete all objects of the type in the namespace.")
  private boolean all;

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "With -l or --all: in all namespaces.")
  private boolean allNamespaces;

  @Option(
      names = "--raw",
      paramLabel = "PATH",
      description = "Send a DELETE request for this path, and print the response.")
  private @Nullable String rawPath;

  @Option(
      names = "--grace-period",
      paramLabel = "SECONDS",
      description =
          "The time allowed for graceful termination (default: the object's own). Without --force,"
              + " 0 means 1.")
  private @Nullable Integer gracePeriodSeconds;

  @Option(
      names = "--force",
      description = "Remove the object immediately, without waiting for its containers to stop.")
  private boolean force;

  @Option(
      names = "--wait",
      arity = "0..1",
      defaultValue = "true",
      fallbackValue = "true",
      preprocessor = OptionalValuePreprocessor.class,
      description = "Wait until the objects are gone (default: true).")
  private boolean wait;

  @Option(
      names = "--ignore-not-found",
      description = "Treat a missing object as success (default with -l and --all).")
  private @Nullable Boolean ignoreNotFound;

  /** One object to delete. */
  private record ObjectRef(ResourceDiscovery.Resource resource, String namespace, String name) {
    String path() {
      return resource.path(namespace, name);
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (rawPath != null) {
      return deleteRaw(rawPath);
    }
    List<JsonObject> documents = files.read();
    validate(!documents.isEmpty());
    if (force && !write.isDryRun()) {
      err()
          .println(
              "Warning: a forced deletion does not wait for containers; they may keep running.");
    }
    try (CtlApiConnection session = cluster.open()) {
      List<ObjectRef> refs =
          documents.isEmpty() ? fromArguments(session) : fromFiles(session, documents);
      if (refs.isEmpty() && exitCode() == 0) {
        out().println("No resources found");
      }
      Map<ObjectRef, String> deletedUids = new LinkedHashMap<>();
      // An object that a selector has found may go away with its owner.
      boolean mayBeMissing = Objects.requireNonNullElse(ignoreNotFound, all || selector != null);
      forEach(
          refs,
          ref -> {
            try {
              deletedUids.put(ref, delete(session, ref));
            } catch (ApiException e) {
              if (!e.isNotFound() || !mayBeMissing) {
                throw e;
              }
            }
          });
      out().flush();
      if (wait && !write.isDryRun()) {
        for (Map.Entry<ObjectRef, String> each : deletedUids.entrySet()) {
          awaitDeletion(session, each.getKey(), each.getValue());
        }
      }
      return exitCode();
    }
  }

  private int deleteRaw(String path) throws IOException {
    rejectAmbiguousFlags();
    List<String> allowed =
        List.of("--raw", "--kubeconfig", "--context", ClusterNames.FLAG, "--verbose");
    if (!arguments.isEmpty()
        || !spec.commandLine().getParseResult().matchedOptions().stream()
            .allMatch(flag -> allowed.contains(flag.longestName()))) {
      throw usageError(
          "--raw cannot be combined with objects or other flags, which would have no effect");
    }
    // With an unset variable in place of a name, the path would be that of a whole collection.
    if (!path.matches("(/(?![.]{1,2}([/?]|$))[!-~&&[^/?]]+)+([?][!-~]*)?")) {
      throw usageError(
          "--raw cannot have an empty, relative or unescaped part: specify a path such as"
              + " /api/v1/nodes/NAME");
    }
    try (CtlApiConnection session = cluster.open()) {
      out()
          .println(
              new String(
                      session
                          .client()
                          .send(
                              new ApiRequest(
                                  "DELETE",
                                  path,
                                  Headers.empty(),
                                  null,
                                  ApiRequest.DEFAULT_TIMEOUT)),
                      StandardCharsets.UTF_8)
                  .strip());
      return 0;
    }
  }

  /** Rejects every combination in which a part of the command line would not limit the deletion. */
  private void validate(boolean hasFiles) {
    rejectAmbiguousFlags();
    if (hasFiles != arguments.isEmpty()) {
      throw new IllegalArgumentException(
          "specify what to delete with one of TYPE NAME, TYPE/NAME and -f FILE");
    }
    if (selector != null && selector.isBlank()) {
      throw new IllegalArgumentException("--selector is empty: specify labels, such as app=web");
    }
    if (allNamespaces
        && (hasFiles || cluster.hasExplicitNamespace() || !(all || selector != null))) {
      throw new IllegalArgumentException(
          "--all-namespaces needs -l or --all, and neither -n nor -f");
    }
    if (all && selector != null) {
      throw new IllegalArgumentException("cannot set --all and --selector at the same time");
    }
    if (force && gracePeriodSeconds != null && gracePeriodSeconds > 0) {
      throw new IllegalArgumentException(
          "--force and --grace-period greater than 0 cannot be specified together");
    }
  }

  /** Deletes an object and returns its UID, or an empty string if the server reports none. */
  private String delete(CtlApiConnection session, ObjectRef ref) {
    String path = ref.path();
    JsonObject object = write.printsObjects() ? session.get(path) : null;
    JsonObject response =
        write.isClientDryRun()
            ? new JsonObject()
            : session.send("DELETE", path, CtlApiConnection.JSON, options());
    if (object != null) {
      write.report(object, "deleted");
    } else if (write.printsNames()) {
      write.report(ref.resource().newObject(ref.name()), "deleted");
    } else {
      String outcome = (force ? "force deleted" : "deleted") + write.dryRunSuffix();
      out().println(ref.resource().qualified() + " \"" + ref.name() + "\" " + outcome);
    }
    // The response is a Status or the object itself.
    return response
        .ensureObject(response.string("kind", "").equals("Status") ? "details" : "metadata")
        .string("uid", "");
  }

  private List<ObjectRef> fromFiles(CtlApiConnection session, List<JsonObject> documents)
      throws InterruptedException {
    LabelSelector labels = LabelSelector.parse(Objects.requireNonNullElse(selector, ""));
    List<ObjectRef> refs = new ArrayList<>();
    forEach(
        documents,
        document -> {
          ResourceDiscovery.Resource resource = ManifestReader.resource(session, document);
          if (labels.matches(document.objectAt("metadata", "labels"))) {
            String namespace = cluster.resolveNamespace(session, document, resource);
            refs.add(new ObjectRef(resource, namespace, ManifestReader.name(document)));
          }
        });
    return refs;
  }

  private List<ObjectRef> fromArguments(CtlApiConnection session) throws InterruptedException {
    boolean selects = all || selector != null;
    List<ResourceArgument> targets =
        ResourceArgument.parse(session.discovery(), arguments, selects);
    if (!selects && targets.getFirst().name().isEmpty()) {
      throw new IllegalArgumentException(
          "specify the names of the objects to delete, or select them with -l LABELS or --all");
    }
    List<ObjectRef> refs = new ArrayList<>();
    forEach(
        targets,
        target -> {
          if (selects) {
            CtlFetchedObject.find(
                    session, target, allNamespaces ? "" : session.namespace(), selector)
                .forEach(found ->
                    refs.add(new ObjectRef(target.resource(), found.namespace(), found.name())));
          } else {
            refs.add(new ObjectRef(target.resource(), session.namespace(), target.requireName()));
          }
        });
    return refs;
  }

  private JsonObject options() {
    JsonObject options = JsonObject.of("apiVersion", "v1", "kind", "DeleteOptions");
    options.put("propagationPolicy", "Background");
    if (force) {
      options.put("gracePeriodSeconds", 0L);
    } else if (gracePeriodSeconds != null && gracePeriodSeconds >= 0) {
      // With 0, the object would be removed before its node confirms that the containers have
      // stopped.
      options.put("gracePeriodSeconds", Math.max(1L, gracePeriodSeconds));
    }
    if (write.isDryRun()) {
      options.put("dryRun", List.of("All"));
    }
    return options;
  }

  /** Waits until the object is gone, or replaced by another of the same name. */
  private static void awaitDeletion(CtlApiConnection session, ObjectRef ref, String uid)
      throws InterruptedException {
    while (session
        .find(ref.path())
        .filter(now -> uid.isEmpty() || uid.equals(now.stringAt("metadata", "uid")))
        .isPresent()) {
      Thread.sleep(POLL_INTERVAL);
    }
  }
}
