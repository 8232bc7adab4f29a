package kontiki.node.host;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.node.host.cluster.Release;
import kontiki.pki.ca.TerminalWriter;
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
public final class Main implements Runnable {

  private static final String CARRIER_THREADS_PROPERTY = "jdk.virtualThreadScheduler.parallelism";

  private static final String[] VERSION = {"--version"};

  public static final int FAILED = 1;
  static final int USAGE_ERROR = 2;

  /** Built in code, because reading annotations takes longer than most short commands. */
  private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this).name("kontiki");

  private final OptionSpec verbose =
      option("Show the stack trace of an error.", "--verbose").scopeType(ScopeType.INHERIT).build();

  private Main() {
    spec.usageMessage()
        .description(
            "An etcd-compatible, Raft-replicated key-value store, and a Kubernetes on top of it.")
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
    }
    int code =
        run(
            new PrintWriter(System.out, true, StandardCharsets.UTF_8),
            new PrintWriter(System.err, true, StandardCharsets.UTF_8),
            arguments);
    System.exit(code);
  }

  /** Runs a command line and returns its exit code. Control characters in output are escaped. */
  public static int run(PrintWriter rawOut, PrintWriter rawErr, String... args) {
    PrintWriter out = TerminalWriter.over(rawOut);
    PrintWriter err = TerminalWriter.over(rawErr);
    // Accepts "version" as a command, like kubectl, kubeadm and etcdctl.
    String[] arguments = List.of(args).equals(List.of("version")) ? VERSION : args;
    Optional<CommandTable.Entry> named = findCommand(arguments);
    CommandLine line = newCommandLine();
    try {
      if (named.isPresent()) {
        named.get().addTo(line, arguments);
      }
    } catch (IllegalStateException missing) {
      err.println(ErrorFormatter.format(missing));
      return FAILED;
    }
    // Picocli's built-in converter uses reflection, which costs a few milliseconds.
    line.registerConverter(Path.class, Path::of);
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

  static Optional<CommandTable.Entry> findCommand(String... arguments) {
    for (String argument : arguments) {
      if (!argument.startsWith("-")) {
        return CommandTable.find(argument);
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
    String name = line.getCommandSpec().qualifiedName();
    String message = ErrorFormatter.text(failure);
    if (line.getCommandSpec().userObject() instanceof Main && arguments.length > 0) {
      message = unknownCommand(message, arguments);
    }
    line.getErr().println("error: " + message + " (see '" + name + " --help')");
    return USAGE_ERROR;
  }

  private static String unknownCommand(String message, String... arguments) {
    for (String argument : arguments) {
      if (!argument.startsWith("-") && CommandTable.find(argument).isEmpty()) {
        return "unknown command '"
            + argument
            + "'"
            + CommandTable.closestName(argument)
                .map(name -> "; did you mean '" + name + "'?")
                .orElse("");
      }
    }
    return message;
  }

  /** Prints the help when no command is given. */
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
