package kontiki.kvstore.cli;

import io.grpc.Channel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "watch",
    description = "Watch a key or a range of keys until Ctrl-C.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv watch greeting",
      "  kontiki kv watch --prefix /registry/pods --rev 100",
      "  kontiki kv watch --prefix /config -- sh -c 'echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY'",
      "The command runs for each event, with ETCD_WATCH_REVISION, _EVENT_TYPE, _KEY and _VALUE set",
      "(the last three in double quotes). With -i, each input line is either 'watch KEY ...' or",
      "'progress'."
    })
final class WatchCommand extends StoreCommand {
  private static final String KEY = "ETCDCTL_WATCH_KEY";
  private static final String END = "ETCDCTL_WATCH_RANGE_END";

  @Parameters(
      arity = "0..*",
      paramLabel = "KEY [END] [-- COMMAND...]",
      description =
          "The key, and an optional range end (ETCDCTL_WATCH_KEY, ETCDCTL_WATCH_RANGE_END).")
  private List<String> arguments = List.of();

  @Option(names = "--prefix", description = "Watch all keys with the prefix KEY.")
  private boolean prefix;

  @Option(names = "--prev-kv", description = "Also print the previous key-value pair.")
  private boolean previous;

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description = "Start watching at this revision.")
  private long revision;

  @Option(
      names = "--progress-notify",
      description = "Print progress notifications while the watch is idle.")
  private boolean progress;

  @Option(
      names = {"-i", "--interactive"},
      description = "Read watch requests from standard input.")
  private boolean interactive;

  @Override
  void ask() throws InterruptedException, IOException {
    if (variable(KEY).isEmpty() && !variable(END).isEmpty()) {
      throw KvFailure.badArguments(KEY + " is empty but got " + END + "=" + variable(END));
    }
    var printer = printer(Format.Answer.MESSAGE);
    Watching.Wish wish = interactive ? null : wish(typed());
    var connection = options().connection();
    var channel = connection.channel();
    try {
      if (wish == null) {
        converse(connection.calls(channel), printer);
      } else {
        new Watching(wish, printer, out()).run(connection.calls(channel));
      }
    } finally {
      channel.shutdownNow();
    }
  }

  /** Returns the arguments as typed, starting at {@code watch}. */
  private List<String> typed() {
    return spec().commandLine().getParseResult().originalArgs();
  }

  private static String variable(String name) {
    return System.getenv().getOrDefault(name, "");
  }

  private Watching.Wish wish(List<String> words) {
    var given = WatchArguments.of(arguments, words, variable(KEY), variable(END));
    var range = GetCommand.Ranges.of("watch", given.range(), prefix, false);
    return new Watching.Wish(
        WatchCreateRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setPrevKv(previous)
            .setProgressNotify(progress)
            .setStartRevision(revision)
            .build(),
        given.command());
  }

  /** Runs until the input ends or a command fails. */
  private void converse(Channel channel, Printer printer) throws InterruptedException {
    // Read the password first, because it may be the first line of standard input.
    var unused = options().login();
    var ended = new CompletableFuture<Void>();
    Thread.ofVirtual()
        .name("watch-input")
        .start(() -> {
          try {
            read(channel, printer, ended);
          } catch (IOException | InterruptedException | RuntimeException e) {
            ended.completeExceptionally(e);
          }
        });
    try {
      ended.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KvFailure failure
          ? failure
          : new KvFailure(KvFailure.Exit.ERROR, String.valueOf(e.getMessage()), e);
    }
  }

  /** Reads requests from standard input. Each {@code watch} line starts a separate watch. */
  private void read(Channel channel, Printer printer, CompletableFuture<Void> ended)
      throws IOException, InterruptedException {
    var input = new BufferedReader(new InputStreamReader(in(), StandardCharsets.UTF_8));
    var watches = new ArrayList<Watching>();
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      List<String> words = TxnReader.words(line);
      switch (words.isEmpty() ? "" : words.getFirst()) {
        case "watch" -> {
          var watching = new Watching(parse(words), printer, out());
          watches.add(watching);
          Thread.ofVirtual().name("watch").start(() -> run(watching, channel, ended));
        }
        case "progress" -> {
          for (Watching watching : watches) {
            watching.askProgress();
          }
        }
        default ->
            System.err.println("Invalid command: " + line + " (watch and progress supported)");
      }
    }
    throw new KvFailure(KvFailure.Exit.INVALID_INPUT, "error reading watch request line: EOF");
  }

  private static void run(Watching watching, Channel channel, CompletableFuture<Void> ended) {
    try {
      watching.run(channel);
    } catch (KvFailure e) {
      // A watch canceled by the server has already printed the reason, and the others continue.
      if (e.getExitCode() != KvFailure.Exit.INTERRUPTED.code()) {
        ended.completeExceptionally(e);
      }
    } catch (InterruptedException | RuntimeException e) {
      ended.completeExceptionally(e);
    }
  }

  private static Watching.Wish parse(List<String> words) {
    var command = new WatchCommand();
    List<String> rest = words.subList(1, words.size());
    try {
      new CommandLine(command).parseArgs(rest.toArray(String[]::new));
    } catch (CommandLine.ParameterException e) {
      throw KvFailure.badArguments(String.valueOf(e.getMessage()));
    }
    return command.wish(rest);
  }
}
