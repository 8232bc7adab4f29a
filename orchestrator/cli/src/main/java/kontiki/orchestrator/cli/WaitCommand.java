package kontiki.orchestrator.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.base.time.Poller;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ObjectWaiter;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl wait}: waits for objects to be created, deleted or in a given state. */
@Command(
    name = "wait",
    description = "Wait for a condition on objects.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl wait --for=condition=Ready pods -l app=web --timeout 2m",
      "  kontiki ctl wait --for='jsonpath={.status.phase}=Succeeded' pod/migrate",
      "  kontiki ctl wait --for=create secret/web-tls",
      "  kontiki ctl wait --for=delete pods --all"
    })
final class WaitCommand extends AbstractCtlCommand {
  private static final Duration CREATE_POLL = Duration.ofMillis(250);
  private static final String TIMED_OUT = "timed out waiting for the condition";

  @Parameters(
      arity = "1..*",
      paramLabel = "TYPE [NAME...] | TYPE/NAME",
      description = "The objects to wait for.",
      hideParamSyntax = true)
  private List<String> arguments = List.of();

  @Option(
      names = "--for",
      required = true,
      paramLabel = "CONDITION",
      description = "create, delete, condition=TYPE[=STATUS] or jsonpath=PATH[=VALUE].")
  private String condition = "";

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = GoDurationConverter.class,
      description = "The total timeout; 0 checks once, -1s waits forever (default: 30s).")
  private Duration timeout = Duration.ofSeconds(30);

  @Option(
      names = {"-l", "--selector"},
      converter = EmptyAsAbsent.class,
      paramLabel = "LABELS",
      description = "Select objects by label.")
  private @Nullable String selector;

  @Option(names = "--all", description = "Select all objects of the type.")
  private boolean all;

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "With -l or --all: in all namespaces.")
  private boolean allNamespaces;

  private long startNanos;

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean create = condition.equalsIgnoreCase("create");
    boolean delete = condition.equalsIgnoreCase("delete");
    Predicate<CtlFetchedObject> test =
        create || delete ? _ -> create : WaitCondition.parse(condition);
    try (CtlApiConnection session = cluster.open()) {
      List<ResourceArgument> targets =
          ResourceArgument.parse(session.discovery(), arguments, selector != null);
      if (targets.getFirst().name().isEmpty() && !all && selector == null) {
        throw new IllegalArgumentException("specify either names, or -l LABELS or --all");
      }
      if (allNamespaces) {
        ResourceArgument.requireNoNamespacedNames(targets);
      }
      startNanos = System.nanoTime();
      List<CtlFetchedObject> objects = new ArrayList<>();
      if (create) {
        objects.addAll(awaitCreation(session, targets));
      } else {
        forEach(targets, target -> objects.addAll(findObjects(session, target, delete)));
      }
      if (objects.isEmpty() && !delete && exitCode() == 0) {
        throw new IllegalStateException("no matching resources found");
      }
      forEach(
          objects,
          object -> {
            Predicate<Optional<CtlFetchedObject>> done =
                delete
                    ? now -> now.filter(object::hasSameUid).isEmpty()
                    : now -> now.filter(test).isPresent();
            if (!create && !ObjectWaiter.of(session, object).until(remaining(), done)) {
              throw new IllegalStateException(
                  TIMED_OUT + " on " + object.resource().plural() + "/" + object.name());
            }
            out().println(ObjectPrinter.name(object.json()) + " condition met");
          });
      return exitCode();
    }
  }

  private Duration remaining() {
    return timeout.isNegative()
        ? ObjectWaiter.FOREVER
        : timeout.minusNanos(System.nanoTime() - startNanos);
  }

  /** Waits for every named object, or for one that the selector matches. */
  private List<CtlFetchedObject> awaitCreation(
      CtlApiConnection session, List<ResourceArgument> targets) throws InterruptedException {
    int needed = targets.getFirst().name().isPresent() ? targets.size() : 1;
    var poller = new Poller(remaining(), CREATE_POLL);
    while (true) {
      List<CtlFetchedObject> found =
          targets.stream().flatMap(target -> findObjects(session, target, true).stream()).toList();
      if (found.size() >= needed) {
        return found;
      }
      if (!poller.pause()) {
        throw new IllegalStateException(TIMED_OUT);
      }
    }
  }

  private List<CtlFetchedObject> findObjects(
      CtlApiConnection session, ResourceArgument target, boolean mayBeAbsent) {
    try {
      return CtlFetchedObject.find(
          session, target, allNamespaces ? "" : session.namespace(), selector);
    } catch (ApiException e) {
      if (mayBeAbsent && e.isNotFound()) {
        return List.of();
      }
      throw e;
    }
  }
}
