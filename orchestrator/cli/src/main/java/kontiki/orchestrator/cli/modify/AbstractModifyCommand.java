package kontiki.orchestrator.cli.modify;

import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.DryRunOutputOptions;
import kontiki.orchestrator.cli.EmptyAsAbsent;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceArgument;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands whose arguments are objects, followed by the changes to each. */
abstract class AbstractModifyCommand extends AbstractCtlCommand {
  @Mixin final DryRunOutputOptions write = new DryRunOutputOptions();

  @Option(
      names = {"-l", "--selector"},
      converter = EmptyAsAbsent.class,
      paramLabel = "LABELS",
      description = "Change the objects that match this label selector.")
  private @Nullable String selector;

  @Option(names = "--all", description = "Change all objects of the type.")
  private boolean all;

  /** The two parts of a command line. Neither is empty. */
  record Arguments(List<String> objects, List<String> changes) {}

  /** Returns whether an argument is {@code KEY=VALUE} or {@code KEY-}. */
  static boolean isChange(String argument) {
    return argument.matches("(?s)[^=].*=.*|.+-");
  }

  final Arguments split(List<String> arguments, Predicate<String> isChange, String example) {
    List<String> objects = arguments.stream().takeWhile(isChange.negate()).toList();
    List<String> changes = arguments.subList(objects.size(), arguments.size());
    if (objects.isEmpty() || changes.isEmpty() || !changes.stream().allMatch(isChange)) {
      throw usageError("specify the objects and then the changes, such as '" + example + "'");
    }
    return new Arguments(objects, changes);
  }

  /** Gets the named or selected objects, and reports those that are missing. */
  final List<CtlFetchedObject> select(CtlApiConnection session, List<String> objects)
      throws InterruptedException {
    if (all && selector != null) {
      throw usageError("cannot set --all and --selector at the same time");
    }
    boolean selects = all || selector != null;
    if (ResourceArgument.parse(session.discovery(), objects).getFirst().name().isPresent()
        == selects) {
      throw usageError("specify either names, or -l LABELS or --all");
    }
    return find(session, objects, selector);
  }
}
