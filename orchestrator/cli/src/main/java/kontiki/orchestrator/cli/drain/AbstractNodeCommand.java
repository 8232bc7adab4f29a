package kontiki.orchestrator.cli.drain;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.DryRunOption;
import kontiki.orchestrator.cli.EmptyAsAbsent;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of the commands that mark nodes as unschedulable or schedulable. */
abstract class AbstractNodeCommand extends AbstractCtlCommand {
  @Mixin final DryRunOption write = new DryRunOption();

  @Parameters(arity = "0..*", paramLabel = "NODE", description = "The nodes.")
  private List<String> names = List.of();

  @Option(
      names = {"-l", "--selector"},
      converter = EmptyAsAbsent.class,
      paramLabel = "LABELS",
      description = "Select the nodes by label.")
  private @Nullable String selector;

  /** Cordons or uncordons the nodes, and returns them. If one is missing, it changes none. */
  final List<CtlFetchedObject> setUnschedulable(CtlApiConnection session, boolean unschedulable)
      throws InterruptedException {
    if (names.isEmpty() == (selector == null)) {
      throw usageError("specify either the names of nodes, or -l LABELS");
    }
    List<CtlFetchedObject> nodes =
        names.isEmpty()
            ? CtlFetchedObject.list(session, ResourceDiscovery.NODES, "", selector)
            : names.stream()
                .map(name ->
                    CtlFetchedObject.get(
                        session, ResourceDiscovery.NODES, name.replaceFirst("^(no|nodes?)/", "")))
                .toList();
    String outcome = unschedulable ? "cordoned" : "uncordoned";
    forEach(
        nodes,
        node -> {
          boolean isDone = node.object("spec").bool("unschedulable") == unschedulable;
          if (!isDone) {
            JsonObject nodeSpec = JsonObject.of("unschedulable", unschedulable ? true : null);
            var _ = write.patch(session, node, JsonObject.of("spec", nodeSpec));
          }
          report(node, isDone ? "already " + outcome : outcome);
        });
    return nodes;
  }

  final void report(CtlFetchedObject node, String outcome) {
    out().println("node/" + node.name() + " " + outcome + write.dryRunSuffix());
    out().flush();
  }
}
