package kontiki.orchestrator.cli.modify;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.client.ApiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl taint}: adds and removes the taints of nodes. */
@Command(
    name = "taint",
    description = "Add or remove taints of nodes.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl taint nodes kn1 dedicated=db:NoSchedule",
      "  kontiki ctl taint nodes kn1 dedicated:NoSchedule-",
      "  kontiki ctl taint nodes -l pool=spare spare:PreferNoSchedule"
    })
public final class TaintCommand extends AbstractModifyCommand {
  private static final int MAX_ATTEMPTS = 10;
  private static final Pattern TAINT =
      Pattern.compile("([^=:]+)(?:(?:=([^=:]*))?:(NoSchedule|PreferNoSchedule|NoExecute))?");

  @Parameters(
      arity = "1..*",
      hideParamSyntax = true,
      paramLabel = "nodes NAME... (KEY[=VALUE]:EFFECT | KEY[:EFFECT]-)...",
      description =
          "The nodes, and the taints to add or, with '-', to remove. The effect is NoSchedule,"
              + " PreferNoSchedule or NoExecute.")
  private List<String> arguments = List.of();

  @Option(names = "--overwrite", description = "Replace a taint that has the same key and effect.")
  private boolean overwrite;

  private final List<JsonObject> added = new ArrayList<>();
  private final List<JsonObject> removed = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Arguments given =
        split(
            arguments,
            word -> isChange(word) || word.contains(":"),
            "nodes kn1 dedicated=db:NoSchedule");
    given.changes().forEach(this::parse);
    for (JsonObject taint : added) {
      if (Stream.concat(added.stream(), removed.stream())
              .filter(other -> matches(other, taint))
              .count()
          > 1) {
        throw usageError("the taint " + taint.get("key") + " is given more than once");
      }
    }
    try (CtlApiConnection session = cluster.open()) {
      if (!session.discovery().type(given.objects().getFirst()).qualified().equals("node")) {
        throw usageError("only nodes have taints: start with 'taint nodes'");
      }
      List<String> nodes =
          given.objects().stream().map(word -> word.replaceFirst("^(no|nodes?)/", "")).toList();
      forEach(select(session, nodes), node -> updateWithRetry(session, node));
      return exitCode();
    }
  }

  private void parse(String argument) {
    boolean removes = argument.endsWith("-");
    Matcher parts = TAINT.matcher(argument.substring(0, argument.length() - (removes ? 1 : 0)));
    if (!parts.matches() || (!removes && parts.group(3) == null)) {
      throw usageError(
          "invalid taint \""
              + argument
              + "\": write KEY=VALUE:EFFECT, with NoSchedule, PreferNoSchedule or NoExecute");
    }
    String value = Objects.requireNonNullElse(parts.group(2), "");
    List<String> errors = new ArrayList<>(Names.qualifiedName(parts.group(1)));
    errors.addAll(Names.labelValue(value));
    if (!errors.isEmpty()) {
      throw usageError("invalid taint \"" + argument + "\": " + String.join("; ", errors));
    }
    (removes ? removed : added)
        .add(
            JsonObject.of("key", parts.group(1))
                .putUnlessEmpty("value", value)
                .putUnlessNull("effect", parts.group(3)));
  }

  /** A given taint without an effect matches every effect. */
  private static boolean matches(JsonObject given, JsonObject taint) {
    return Objects.equals(given.get("key"), taint.get("key"))
        && (!given.has("effect") || Objects.equals(given.get("effect"), taint.get("effect")));
  }

  /** A patch replaces the whole list, which the node controller may change at the same time. */
  private void updateWithRetry(CtlApiConnection session, CtlFetchedObject first) {
    CtlFetchedObject node = first;
    for (int attempt = 1; ; attempt++) {
      try {
        update(session, node);
        return;
      } catch (ApiException e) {
        if (!e.isConflict() || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
      node = CtlFetchedObject.get(session, node.resource(), node.name());
    }
  }

  private void update(CtlApiConnection session, CtlFetchedObject node) {
    List<JsonObject> old = node.object("spec").objects("taints");
    List<JsonObject> taints = new ArrayList<>(added);
    for (JsonObject taint : old) {
      if (added.stream().noneMatch(given -> matches(given, taint))) {
        taints.add(taint);
      } else if (!overwrite) {
        throw new IllegalArgumentException(
            "node %s already has the taint %s with this effect; to replace it, add --overwrite"
                .formatted(node.name(), taint.get("key")));
      }
    }
    boolean adds = taints.size() > old.size();
    for (JsonObject given : removed) {
      if (!taints.removeIf(taint -> matches(given, taint))) {
        throw new IllegalArgumentException(
            "node %s has no such taint: %s".formatted(node.name(), given.get("key")));
      }
    }
    JsonObject patch =
        JsonObject.of(
            "metadata",
                JsonObject.of("resourceVersion", node.string("metadata", "resourceVersion")),
            "spec", JsonObject.of("taints", taints.isEmpty() ? null : taints));
    String outcome = adds ? "tainted" : "untainted";
    write.report(
        write.patch(session, node, patch),
        overwrite || (adds && !removed.isEmpty()) ? "modified" : outcome);
  }
}
