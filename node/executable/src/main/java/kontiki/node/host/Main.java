package kontiki.node.host;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.base.Release;
import kontiki.base.cli.ErrorFormatter;
import kontiki.base.cli.RootCommand;
import kontiki.base.limits.HeapFailpoint;
import kontiki.base.platform.Platform;
import kontiki.pki.ca.TerminalWriter;
import kontiki.pki.transport.CommandTls;
import kontiki.pki.transport.DeadPeerDetection;
import picocli.CommandLine;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

/**
 * The entry point. Runs the command named by the first argument, and reports a failure as one line
 * and an exit code (0 success, 1 failure, 2 usage error). Only that command's class is loaded, so
 * that short commands start quickly.
 */
public final class Main implements Runnable, RootCommand {

  private static final String CARRIER_THREADS_PROPERTY = "jdk.virtualThreadScheduler.parallelism";

  /** The commands that connect to an API server at once. {@code kv} prepares TLS itself. */
  private static final List<String> SHORT_CLIENTS =
      List.of("ctl", "compose", "status", CompletionCommand.REQUEST);

  private static final String[] VERSION = {"--version"};

  public static final int FAILED = 1;
  static final int USAGE_ERROR = 2;

  /** Built in code, because reading annotations takes longer than most short commands. */
  private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this).name("kontiki");

  private final OptionSpec verbose =
      option("Show the stack trace of an error.", "--verbose").scopeType(ScopeType.INHERIT).build();

  private Main() {
    spec.usageMessage()
        .description("A Kubernetes distribution with its own etcd-compatible datastore.")
        .synopsisSubcommandLabel("COMMAND");
    spec.addOption(
        option("Show this help message and exit.", "-h", "--help").usageHelp(true).build());
    spec.addOption(
        option("Print version information and exit.", "-V", "--version").versionHelp(true).build());
    spec.addOption(verbose);
    spec.versionProvider(new Version());
  }

  private static OptionSpec.Builder option(String description, String name, String... aliases) {
    return OptionSpec.builder(name, aliases)
        .type(boolean.class)
        .initialValue(false)
        .description(description);
  }

  /** Returns the root command line, without subcommands. */
  public static CommandLine newCommandLine() {
    return new CommandLine(new Main().spec);
  }

  public static void main(String[] arguments) {
    CallerLocale.restore();
    Platform.terminal().prepareOutput();
    if (Boolean.getBoolean("kontiki.exitWithParent")) {
      exitWithParent();
    }
    // Firewall rules and protocols need ASCII digits and decimal points, whatever the host's
    // locale.
    Locale.setDefault(Locale.ROOT);
    if (System.getProperty(CARRIER_THREADS_PROPERTY) == null) {
      System.setProperty(
          CARRIER_THREADS_PROPERTY, Integer.toString(CarrierThreadTuner.MAX_CARRIERS));
      if (Boolean.getBoolean(CarrierThreadTuner.PROPERTY)) {
        CarrierThreadTuner.start();
      }
    }
    if (findCommand(arguments).filter(CommandTable.Entry::isLongRunning).isPresent()) {
      // The JDK's own stream may add a carrier thread whenever a virtual thread writes a log line.
      System.setErr(
          new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
      HeapMonitor.start();
      HeapFailpoint.startIfEnabled();
      DeadPeerDetection.runAsComponent();
    } else if (commandName(arguments).equals(Optional.of("supervise"))) {
      HeapMonitor.start();
    } else if (commandName(arguments).filter(SHORT_CLIENTS::contains).isPresent()
        && !List.of(arguments).contains("bench")) {
      CommandTls.warmUp();
    }
    int code =
        run(
            new PrintWriter(System.out, true, StandardCharsets.UTF_8),
            new PrintWriter(System.err, true, StandardCharsets.UTF_8),
            arguments);
    System.exit(code);
  }

  /**
   * A Windows script cannot exec the JVM, so a caller that kills it would leave the JVM running.
   */
  private static void exitWithParent() {
    ProcessHandle.current()
        .parent()
        .ifPresent(script -> {
          var _ = script.onExit().thenRun(() -> Runtime.getRuntime().halt(FAILED));
        });
  }

  /** Runs a command line and returns its exit code. Control characters in output are escaped. */
  public static int run(PrintWriter rawOut, PrintWriter rawErr, String... args) {
    PrintWriter out = TerminalWriter.over(rawOut);
    PrintWriter err = TerminalWriter.over(rawErr);
    if (args.length > 1 && args[0].equals(CompletionCommand.REQUEST)) {
      CompletionCommand.respond(List.of(args).subList(1, args.length), out);
      return 0;
    }
    String[] arguments = withCommandsAsOptions(List.of(args));
    Optional<CommandTable.Entry> named = findCommand(arguments);
    if (named.isEmpty()
        && commandName(arguments).isPresent()
        && !arguments[0].matches("-[hV]|--help|--version")) {
      String message = UsageHints.unknownCommand(commandName(arguments).get());
      return reportUsageError(err, message, "kontiki");
    }
    CommandLine line = newCommandLine();
    // Picocli would replace a key, name or value such as @notes with the words of that file.
    line.setExpandAtFiles(named.filter(CommandTable.Entry::isLongRunning).isPresent());
    try {
      if (named.isPresent()) {
        if (!List.of(arguments).contains("--help") && !List.of(arguments).contains("-h")) {
          named.get().checkCanRun();
        }
        named.get().addTo(line, arguments);
      }
    } catch (IllegalStateException | UnsupportedOperationException missing) {
      err.println(ErrorFormatter.format(missing));
      return FAILED;
    }
    // Picocli's built-in converter uses reflection, which costs a few milliseconds.
    line.registerConverter(Path.class, Path::of);
    if (named.filter(entry -> entry.isLongRunning() || entry.name().equals("kv")).isEmpty()) {
      BooleanFlags.install(line);
    }
    line.setExecutionStrategy(new ClusterSelectionCheck(line.getExecutionStrategy()));
    line.setOut(out);
    line.setErr(err);
    // The terminal writers would escape the help's color codes.
    line.setColorScheme(
        new CommandLine.Help.ColorScheme.Builder(CommandLine.Help.Ansi.OFF).build());
    line.setExitCodeExceptionMapper(
        failure -> failure instanceof IExitCodeGenerator own ? own.getExitCode() : FAILED);
    line.setExecutionExceptionHandler(Main::handleFailure);
    line.setParameterExceptionHandler(Main::handleUsageError);
    line.getHelpSectionMap()
        .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandTable::overview);
    line.getHelpSectionMap()
        .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
    return line.execute(arguments);
  }

  /** Accepts "version" and "help" as commands, like kubectl, kubeadm and etcdctl. */
  private static String[] withCommandsAsOptions(List<String> arguments) {
    if (arguments.equals(List.of("version"))) {
      return VERSION;
    }
    List<String> words = new ArrayList<>(withoutHelpCommand(arguments));
    if (words.size() < arguments.size() && !words.contains("--help")) {
      words.add("--help");
    }
    return words.toArray(String[]::new);
  }

  static List<String> withoutHelpCommand(List<String> arguments) {
    return arguments.indexOf("help") == 0 ? arguments.subList(1, arguments.size()) : arguments;
  }

  static Optional<CommandTable.Entry> findCommand(String... arguments) {
    return commandName(arguments).flatMap(CommandTable::find);
  }

  private static Optional<String> commandName(String... arguments) {
    for (String argument : arguments) {
      if (!argument.startsWith("-")) {
        return Optional.of(argument);
      }
    }
    return Optional.empty();
  }

  private static int handleFailure(
      Exception failure, CommandLine line, CommandLine.ParseResult parsed) {
    line.getErr().println(ErrorFormatter.format(failure));
    if (line.getCommandSpec().root().userObject() instanceof Main main && main.isVerbose()) {
      failure.printStackTrace(line.getErr());
    }
    return line.getExitCodeExceptionMapper().getExitCode(failure);
  }

  private boolean isVerbose() {
    return Boolean.TRUE.equals(verbose.getValue());
  }

  private static int handleUsageError(ParameterException failure, String[] arguments) {
    CommandLine line = failure.getCommandLine();
    return reportUsageError(
        line.getErr(), UsageHints.text(failure), line.getCommandSpec().qualifiedName());
  }

  private static int reportUsageError(PrintWriter err, String message, String command) {
    err.println("error: " + message + " (see '" + command + " --help')");
    return USAGE_ERROR;
  }

  /** Prints the help when no command is given. */
  @Override
  public int execute(PrintWriter out, PrintWriter err, String... arguments) {
    return run(out, err, arguments);
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  /** Provides the version recorded by the build. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      Release own = Release.current();
      return new String[] {
        "kontiki "
            + own.version()
            + " (commit "
            + own.commit()
            + ", Java "
            + Runtime.version()
            + ")"
      };
    }
  }
}
