package kontiki.orchestrator.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki ctl tree}: shows the ownership tree that contains an object. */
@Command(
    name = "tree",
    mixinStandardHelpOptions = true,
    description = "Show the owners of an object and all their dependents, as a tree.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl tree deployment/web",
      "  kontiki ctl tree pod/web-6d4cf56db6-7x2lp -o json"
    })
final class TreeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(arity = "1..2", paramLabel = "TYPE/NAME")
  private List<String> words = List.of();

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
    try (Session session = cluster.open()) {
      Target target = Target.parse(session.discovery(), words).getFirst();
      String name =
          target
              .name()
              .orElseThrow(
                  () -> new IllegalArgumentException("specify one object, such as deployment/web"));
      JsonObject object =
          session.get(target.resource().path(session.namespace(), name), "application/json");
      String namespace = object.stringAt("metadata", "namespace");
      Family family = Family.read(session, namespace == null ? "" : namespace);
      Family.Member top = family.eldest(String.valueOf(object.stringAt("metadata", "uid")));
      PrintWriter out = spec.commandLine().getOut();
      if (output == null) {
        print(out, family, top, "", "");
      } else {
        out.println(Json.writeText(json(family, top)));
      }
      out.flush();
      return 0;
    }
  }

  /**
   * @param first the prefix of this object's line
   * @param next the prefix of its dependents' lines
   */
  private static void print(
      PrintWriter out, Family family, Family.Member member, String first, String next) {
    out.println((first + member.title() + "  " + member.state()).stripTrailing());
    List<Family.Member> owned = family.ownedBy(member);
    for (int i = 0; i < owned.size(); i++) {
      boolean last = i == owned.size() - 1;
      print(
          out, family, owned.get(i), next + (last ? "└─ " : "├─ "), next + (last ? "   " : "│  "));
    }
  }

  private static JsonObject json(Family family, Family.Member member) {
    JsonArray owned = new JsonArray();
    family.ownedBy(member).forEach(one -> owned.add(json(family, one)));
    return JsonObject.of("object", member.title(), "state", member.state(), "owns", owned);
  }
}
