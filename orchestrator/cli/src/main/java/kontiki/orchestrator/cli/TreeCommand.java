package kontiki.orchestrator.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceArgument;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl tree}: shows the ownership tree that contains an object. */
@Command(
    name = "tree",
    description = "Show the owners of an object and all their dependents, as a tree.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl tree deployment/web",
      "  kontiki ctl tree pod/web-6d4cf56db6-7x2lp -o json"
    })
final class TreeCommand extends AbstractCtlCommand {
  @Parameters(arity = "1..2", paramLabel = "TYPE/NAME", description = "The object.")
  private List<String> arguments = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  @Override
  public Integer call() throws IOException {
    if (output != null && !output.equals("json")) {
      throw new IllegalArgumentException("--output must be json: " + output);
    }
    try (CtlApiConnection session = cluster.openWithoutWarnings()) {
      ResourceArgument target = ResourceArgument.one(session.discovery(), arguments);
      JsonObject object =
          session.get(target.resource().path(session.namespace(), target.requireName()));
      String namespace = object.stringOrEmpty("metadata", "namespace");
      OwnershipTree graph = OwnershipTree.read(session, namespace);
      OwnershipTree.Node root = graph.rootOwner(String.valueOf(object.stringAt("metadata", "uid")));
      if (output == null) {
        print(out(), graph, root, "", "");
      } else {
        out().println(Json.writeText(json(graph, root)));
      }
      out().flush();
      return 0;
    }
  }

  /** Prints an object's line after {@code prefix}, and its dependents after {@code childPrefix}. */
  private static void print(
      PrintWriter out,
      OwnershipTree graph,
      OwnershipTree.Node node,
      String prefix,
      String childPrefix) {
    out.println((prefix + node.title() + "  " + node.state()).stripTrailing());
    List<OwnershipTree.Node> owned = graph.ownedBy(node);
    for (int i = 0; i < owned.size(); i++) {
      boolean last = i == owned.size() - 1;
      print(
          out,
          graph,
          owned.get(i),
          childPrefix + (last ? "└─ " : "├─ "),
          childPrefix + (last ? "   " : "│  "));
    }
  }

  private static JsonObject json(OwnershipTree graph, OwnershipTree.Node node) {
    JsonArray owned = new JsonArray();
    graph.ownedBy(node).forEach(one -> owned.add(json(graph, one)));
    return JsonObject.of("object", node.title(), "state", node.state(), "owns", owned);
  }
}
