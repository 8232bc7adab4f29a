package kontiki.orchestrator.cli;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.ObjectDescriber;
import kontiki.orchestrator.client.ApiRequest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl describe}: shows the details and events of objects. */
@Command(
    name = "describe",
    description = "Show the details of an object, with its events.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl describe pod web-0",
      "  kontiki ctl describe pods -l app=web",
      "  kontiki ctl describe node/kn1"
    })
final class DescribeCommand extends AbstractCtlCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "TYPE [NAME...] | TYPE/NAME",
      description = "The objects to describe.")
  private List<String> arguments = List.of();

  @Option(
      names = {"-l", "--selector"},
      converter = EmptyAsAbsent.class,
      paramLabel = "LABELS",
      description = "Filter by label, for example app=web,tier!=test.")
  private @Nullable String selector;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (CtlApiConnection session = cluster.open()) {
      String separator = "";
      List<CtlFetchedObject> objects = findByPrefix(session);
      if (objects.isEmpty()) {
        objects = find(session, arguments, selector);
      }
      if (objects.isEmpty() && exitCode() == 0) {
        err().println("No resources found in " + session.namespace() + " namespace.");
      }
      for (CtlFetchedObject found : objects) {
        JsonObject object = found.json();
        out()
            .print(
                separator
                    + ObjectDescriber.describe(object, events(session, object), Instant.now()));
        out().flush();
        separator = "\n\n";
      }
      return exitCode();
    }
  }

  /** As in kubectl, the NAME of {@code TYPE NAME} is a prefix if no object has that name. */
  private List<CtlFetchedObject> findByPrefix(CtlApiConnection session) {
    List<ResourceArgument> targets =
        ResourceArgument.parse(session.discovery(), arguments, selector != null);
    if (arguments.size() != 2 || targets.size() != 1) {
      return List.of();
    }
    ResourceDiscovery.Resource resource = targets.getFirst().resource();
    String prefix = targets.getFirst().requireName();
    return session
        .find(resource.path(session.namespace(), prefix))
        .map(object -> List.of(new CtlFetchedObject(resource, object)))
        .orElseGet(() ->
            CtlFetchedObject.list(session, resource, session.namespace(), null).stream()
                .filter(object -> object.name().startsWith(prefix))
                .toList());
  }

  private static List<JsonObject> events(CtlApiConnection session, JsonObject object) {
    String namespace = object.stringAt("metadata", "namespace");
    String fields =
        PagedList.fieldEquals("involvedObject.name", ManifestReader.name(object))
            + ",involvedObject.kind="
            + object.string("kind", "");
    ResourceDiscovery.Resource events = session.discovery().kind("v1", "Event");
    return PagedList.readAll(
            session,
            events.path(namespace == null ? "default" : namespace)
                + "?fieldSelector="
                + ApiRequest.escape(fields),
            CtlApiConnection.JSON)
        .objects("items");
  }
}
