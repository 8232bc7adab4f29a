package kontiki.orchestrator.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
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
      List<ResourceArgument> targets = ResourceArgument.parse(session.discovery(), arguments);
      startNanos = System.nanoTime();
      List<CtlFetchedObject> objects = new ArrayList<>();
      for (ResourceArgument target : targets) {
        objects.addAll(create ? awaitCreation(session, target) : find(session, target, delete));
      }
      if (objects.isEmpty() && !delete) {
        throw new IllegalStateException("no matching resources found");
      }
      int code = 0;
      for (CtlFetchedObject object : objects) {
        Predicate<Optional<CtlFetchedObject>> done =
            delete
                ? now -> now.filter(object::hasSameUid).isEmpty()
                : now -> now.filter(test).isPresent();
        if (create || ObjectWaiter.of(session, object).until(remaining(), done)) {
          out().println(ObjectPrinter.name(object.json()) + " condition met");
        } else {
          String name = object.resource().plural() + "/" + object.name();
          err().println("error: " + TIMED_OUT + " on " + name);
          code = 1;
        }
      }
      return code;
    }
  }

  private Duration remaining() {
    return timeout.isNegative()
        ? ObjectWaiter.FOREVER
        : timeout.minusNanos(System.nanoTime() - startNanos);
  }

  private List<CtlFetchedObject> awaitCreation(CtlApiConnection session, ResourceArgument target)
      throws InterruptedException {
    List<CtlFetchedObject> found = find(session, target, true);
    while (found.isEmpty()) {
      if (!remaining().isPositive()) {
        throw new IllegalStateException(TIMED_OUT);
      }
      Thread.sleep(CREATE_POLL);
      found = find(session, target, true);
    }
    return found;
  }

  private List<CtlFetchedObject> find(
      CtlApiConnection session, ResourceArgument target, boolean mayBeAbsent) {
    if (target.name().isPresent() == (all || selector != null)) {
      throw new IllegalArgumentException("specify either names, or -l LABELS or --all");
    }
    if (target.name().isEmpty()) {
      String namespace = allNamespaces ? "" : session.namespace();
      return CtlFetchedObject.list(session, target.resource(), namespace, selector);
    }
    try {
      return List.of(CtlFetchedObject.get(session, target.resource(), target.name().get()));
    } catch (ApiException e) {
      if (mayBeAbsent && e.isNotFound()) {
        return List.of();
      }
      throw e;
    }
  }
}
