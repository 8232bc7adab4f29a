package kontiki.node.host;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.node.host.supervise.Launcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs several components in this process, each on its own thread as its own command would. They
 * communicate only through their network protocols. When one fails or exits, the process exits with
 * a message that names it, and the supervisor restarts them all.
 */
@Command(
    name = Launcher.TOGETHER,
    mixinStandardHelpOptions = true,
    description = {
      "Run several components in one process, which uses less memory and starts faster.",
      "When one of them exits, the process exits."
    },
    footer = {
      "",
      "Example:",
      "  kontiki together etcd --name m1 ... + apiserver --etcd-servers https://127.0.0.1:2379 ..."
    })
public final class TogetherCommand implements Callable<Integer> {

  private static final Logger LOG = LoggerFactory.getLogger(TogetherCommand.class);

  /** The reason a component exited. */
  private record End(String role, String reason) {}

  private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "1..*",
      paramLabel = "ROLE [FLAG...] [+ ROLE...]",
      description = "Components with their flags, separated by +.")
  private List<String> words = List.of();

  /** Stops option parsing at the first component, because later flags belong to the components. */
  @Spec
  void in(CommandSpec itself) {
    spec = itself;
    itself.parser().stopAtPositional(true);
  }

  @Override
  public Integer call() {
    List<List<String>> roles = roles();
    // Also initializes logging before several threads use it.
    LOG.info("one process for {}", roles.stream().map(List::getFirst).toList());
    AtomicBoolean isToldToEnd = new AtomicBoolean();
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().unstarted(() -> isToldToEnd.set(true)));
    End first =
        (End)
            CompletableFuture.anyOf(
                    roles.stream().map(TogetherCommand::start).toArray(CompletableFuture[]::new))
                .join();
    if (isToldToEnd.get()) {
      return 0;
    }
    throw new IllegalStateException(
        first.role() + " exited, stopping this process: " + first.reason());
  }

  private List<List<String>> roles() {
    List<List<String>> roles = new ArrayList<>();
    roles.add(new ArrayList<>());
    for (String word : words) {
      if (word.equals(Launcher.AND)) {
        roles.add(new ArrayList<>());
      } else {
        roles.getLast().add(word);
      }
    }
    for (List<String> role : roles) {
      String name = role.isEmpty() ? "" : role.getFirst();
      if (!Commands.isRole(name)) {
        throw new ParameterException(
            spec.commandLine(), "'" + name + "' is not a component: use ROLE FLAGS + ROLE FLAGS");
      }
    }
    return roles;
  }

  private static CompletableFuture<End> start(List<String> role) {
    String name = role.getFirst();
    return CompletableFuture.supplyAsync(
            () -> run(role.toArray(String[]::new)),
            work -> Thread.ofPlatform().daemon().name(name).start(work))
        .handle((said, fault) -> new End(name, fault == null ? said : describe(fault)));
  }

  /** Runs a component until it exits, and returns its error message or exit code. */
  private static String run(String... role) {
    StringWriter said = new StringWriter();
    int code =
        Main.run(
            new PrintWriter(System.out, true, StandardCharsets.UTF_8),
            new PrintWriter(said, true),
            role);
    String line = said.toString().strip();
    return line.isEmpty() ? "exit code " + code : line.replaceFirst("^error: ", "");
  }

  private static String describe(Throwable fault) {
    Throwable cause = fault.getCause();
    return String.valueOf(fault instanceof CompletionException && cause != null ? cause : fault);
  }
}
