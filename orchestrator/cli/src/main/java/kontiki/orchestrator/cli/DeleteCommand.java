package kontiki.orchestrator.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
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
      description = "Delete the objects that match this label selector.")
  private @Nullable String selector;

  @Option(names = "--all", description = "Delete all objects of the type in the namespace.")
  private boolean all;

  @Option(
      names = "--grace-period",
      paramLabel = "SECONDS",
      description = "The time allowed for graceful termination (default: the object's own).")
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
      description = "Wait until the objects are gone (default: true).")
  private boolean wait;

  @Option(names = "--ignore-not-found", description = "Treat a missing object as success.")
  private boolean ignoreNotFound;

  /** One object to delete. */
  private record ObjectRef(ResourceDiscovery.Resource resource, String namespace, String name) {
    String path() {
      return resource.path(namespace, name);
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (force && gracePeriodSeconds != null && gracePeriodSeconds > 0) {
      throw new IllegalArgumentException(
          "--force and --grace-period greater than 0 cannot be specified together");
    }
    if (force && !write.isDryRun()) {
      err()
          .println(
              "Warning: a forced deletion does not wait for containers; they may keep running.");
    }
    try (CtlApiConnection session = cluster.open()) {
      Map<ObjectRef, String> deletedUids = new LinkedHashMap<>();
      boolean missing = false;
      for (ObjectRef ref : resolveObjects(session)) {
        try {
          deletedUids.put(ref, delete(session, ref));
        } catch (ApiException e) {
          if (!e.isNotFound()) {
            throw e;
          }
          missing = !ignoreNotFound;
          if (missing) {
            err().println("error: " + e.getMessage());
          }
        }
      }
      out().flush();
      if (wait && !write.isDryRun()) {
        for (Map.Entry<ObjectRef, String> each : deletedUids.entrySet()) {
          awaitDeletion(session, each.getKey(), each.getValue());
        }
      }
      return missing ? 1 : 0;
    }
  }

  /** Deletes an object and returns its UID, or an empty string if the server reports none. */
  private String delete(CtlApiConnection session, ObjectRef ref) {
    JsonObject object =
        write.isClientDryRun() || write.printsObjects() ? session.get(ref.path()) : null;
    JsonObject response =
        write.isClientDryRun()
            ? new JsonObject()
            : session.send("DELETE", ref.path(), CtlApiConnection.JSON, options());
    if (object != null && write.printsObjects()) {
      write.report(object, "deleted");
    } else {
      String outcome = (force ? "force deleted" : "deleted") + write.dryRunSuffix();
      out().println(ref.resource().qualified() + " \"" + ref.name() + "\" " + outcome);
    }
    // The response is a Status or the object itself.
    return response
        .ensureObject(response.string("kind", "").equals("Status") ? "details" : "metadata")
        .string("uid", "");
  }

  private List<ObjectRef> resolveObjects(CtlApiConnection session) throws IOException {
    List<ObjectRef> out = new ArrayList<>();
    for (JsonObject document : files.read()) {
      ResourceDiscovery.Resource resource = ManifestReader.resource(session, document);
      out.add(
          new ObjectRef(
              resource,
              ManifestReader.namespace(session, document, resource, cluster.hasExplicitNamespace()),
              ManifestReader.name(document)));
    }
    if (arguments.isEmpty()) {
      if (out.isEmpty()) {
        throw new IllegalArgumentException(
            "specify what to delete: TYPE NAME, TYPE/NAME or -f FILE");
      }
      return out;
    }
    for (ResourceArgument target : ResourceArgument.parse(session.discovery(), arguments)) {
      if (target.name().isPresent()) {
        out.add(new ObjectRef(target.resource(), session.namespace(), target.name().get()));
      } else if (selector != null || all) {
        out.addAll(selected(session, target.resource()));
      } else {
        throw new IllegalArgumentException(
            "specify the names of the objects to delete, or select them with -l LABELS or --all");
      }
    }
    return out;
  }

  private List<ObjectRef> selected(CtlApiConnection session, ResourceDiscovery.Resource resource) {
    return CtlFetchedObject.list(session, resource, session.namespace(), selector).stream()
        .map(item -> new ObjectRef(resource, session.namespace(), item.name()))
        .toList();
  }

  private JsonObject options() {
    JsonObject options = JsonObject.of("apiVersion", "v1", "kind", "DeleteOptions");
    options.put("propagationPolicy", "Background");
    if (force) {
      options.put("gracePeriodSeconds", 0L);
    } else if (gracePeriodSeconds != null && gracePeriodSeconds >= 0) {
      options.put("gracePeriodSeconds", (long) gracePeriodSeconds);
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
