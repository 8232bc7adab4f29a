package kontiki.kvstore.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import kontiki.base.cli.ClusterNames;
import kontiki.base.cli.OptionalCommand;
import kontiki.kvstore.cli.auth.AuthCommand;
import kontiki.kvstore.cli.auth.RoleCommand;
import kontiki.kvstore.cli.auth.UserCommand;
import kontiki.kvstore.cli.backup.BackupCommand;
import kontiki.kvstore.cli.cluster.AlarmCommand;
import kontiki.kvstore.cli.cluster.DefragCommand;
import kontiki.kvstore.cli.cluster.DowngradeCommand;
import kontiki.kvstore.cli.cluster.EndpointCommand;
import kontiki.kvstore.cli.cluster.MemberCommand;
import kontiki.kvstore.cli.cluster.MoveLeaderCommand;
import kontiki.kvstore.cli.concurrency.ElectCommand;
import kontiki.kvstore.cli.concurrency.LockCommand;
import kontiki.kvstore.cli.output.KvOutputWriter;
import kontiki.kvstore.cli.snapshot.HashKvCommand;
import kontiki.kvstore.cli.snapshot.KvHistoryHash;
import kontiki.kvstore.cli.snapshot.OfflineStore;
import kontiki.kvstore.cli.snapshot.SnapshotCommand;
import kontiki.kvstore.cli.top.KvTopCommand;
import kontiki.pki.transport.CommandTls;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code kontiki kv}: a client with etcdctl's flags, output formats and exit codes. */
public final class KvCommand implements Runnable {
  private static final int BUFFER_BYTES = 64 << 10;

  /** A help entry and a factory that returns a command spec or an annotated object. */
  private record Subcommand(String name, String description, Supplier<Object> command) {
    static Subcommand optional(String name, String description, String className) {
      return new Subcommand(name, description, () -> OptionalCommand.load(className, description));
    }

    CommandLine commandLine() {
      return new CommandLine(command.get());
    }

    /** Returns a stub with only the name and description, for the help. */
    CommandLine helpStub() {
      var spec = CommandSpec.create().name(name);
      spec.usageMessage().description(description);
      return new CommandLine(spec);
    }
  }

  /** The subcommands, in the order the help lists them. */
  private static final List<Subcommand> SUBCOMMANDS =
      List.of(
          new Subcommand("get", "Get a key or a range of keys.", () -> new KvGetCommand().spec()),
          new Subcommand("put", "Write a key.", () -> new PutCommand().spec()),
          new Subcommand(
              "del",
              "Delete a key or a range of keys, and print how many were deleted.",
              () -> new KvDeleteCommand().spec()),
          new Subcommand(
              "txn",
              "Run a transaction: compare, then apply one of two request lists atomically.",
              TxnCommand::new),
          new Subcommand(
              "watch", "Watch a key or a range of keys until Ctrl-C.", WatchCommand::new),
          new Subcommand(
              "compaction", "Compact the history before a revision.", CompactionCommand::new),
          new Subcommand(
              "lease",
              "Manage leases, which delete their keys when they expire.",
              LeaseCommand::new),
          new Subcommand(
              "lock", "Hold a lock until Ctrl-C, or while a command runs.", LockCommand::new),
          new Subcommand(
              "elect",
              "Campaign in an election until Ctrl-C, or observe the leader.",
              ElectCommand::new),
          new Subcommand(
              "endpoint",
              "Show the health, status or hash of each endpoint.",
              EndpointCommand::new),
          new Subcommand(
              "top", "Monitor the load, latency and size of all members.", KvTopCommand::new),
          new Subcommand("member", "List and change the cluster members.", MemberCommand::new),
          new Subcommand("alarm", "List and disarm alarms, such as NOSPACE.", AlarmCommand::new),
          new Subcommand(
              "defrag", "Defragment the storage to release unused disk space.", DefragCommand::new),
          new Subcommand(
              "hashkv",
              "Show the key-value hash of a snapshot or a stopped member.",
              HashKvCommand::new),
          new Subcommand(
              "move-leader", "Transfer leadership to another member.", MoveLeaderCommand::new),
          new Subcommand(
              "downgrade",
              "Prepare an etcd cluster for a downgrade to the previous minor version.",
              DowngradeCommand::new),
          new Subcommand("auth", "Enable or disable authentication.", AuthCommand::new),
          new Subcommand("user", "Manage users.", UserCommand::new),
          new Subcommand("role", "Manage roles and their permissions.", RoleCommand::new),
          new Subcommand("snapshot", "Save, inspect and restore snapshots.", SnapshotCommand::new),
          new Subcommand(
              "backup",
              "Back up every change continuously, for point-in-time recovery.",
              BackupCommand::new),
          new Subcommand(
              "version", "Show the client version and the etcd API version.", VersionCommand::new),
          new Subcommand(
              "make-mirror",
              "Mirror keys and their changes to another cluster.",
              MakeMirrorCommand::new),
          Subcommand.optional(
              "check",
              "Check the performance and memory usage of a cluster.",
              "kontiki.bench.kv.CheckCommand"),
          Subcommand.optional(
              "bench",
              "Benchmark an etcd-compatible server, or compare two.",
              "kontiki.bench.kv.KvBenchCommand"));

  private final CommandSpecBuilder words =
      new CommandSpecBuilder(
          this, "kv", "Work with the key-value store, using etcdctl's flags and output.");
  private final GlobalOptions options;
  private final InputStream in;
  private final KvOutputWriter out;
  private OfflineStore offlineStore = new UnsupportedOfflineStore();

  /** The default for programs that do not include the server code. */
  private static final class UnsupportedOfflineStore implements OfflineStore {
    @Override
    public boolean isDataDirectory(Path directory) {
      return false;
    }

    @Override
    public KvHistoryHash hash(Path dataDirectory, long revision) throws IOException {
      throw new IOException(dataDirectory + " is a directory: specify a snapshot file");
    }

    @Override
    public void defragment(Path dataDirectory) throws IOException {
      throw new IOException("this program cannot open " + dataDirectory);
    }
  }

  /** Creates a command that uses standard input and standard output. */
  public KvCommand() {
    this(
        new FileInputStream(FileDescriptor.in),
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES));
    CommandTls.warmUp();
  }

  public KvCommand(InputStream in, OutputStream out) {
    this.in = in;
    this.out = new KvOutputWriter(out);
    this.options = new GlobalOptions(words, in);
    words.inheritedOption(
        OptionSpec.builder("-h", "--help").type(boolean.class).usageHelp(true), "Show this help.");
    words.examples(
        "  kontiki kv put greeting hello",
        "  kontiki kv get greeting",
        "  kontiki kv get --prefix gr -w json",
        "  kontiki kv watch --prefix gr",
        "  kontiki kv endpoint status --cluster -w table",
        "Without flags, commands connect to the cluster that 'kontiki up' started on this host.");
  }

  /**
   * Builds the picocli model.
   *
   * @param arguments the command line, if known. Only the subcommands it names are then created,
   *     because creating all of them takes longer than running one; the help gets stubs for the
   *     rest.
   */
  public CommandSpec spec(String... arguments) {
    var words = List.of(arguments);
    boolean help = isHelp(words);
    for (Subcommand subcommand : SUBCOMMANDS) {
      if (words.isEmpty() || words.contains(subcommand.name)) {
        this.words.spec().addSubcommand(subcommand.name, subcommand.commandLine());
      } else if (help) {
        this.words.spec().addSubcommand(subcommand.name, subcommand.helpStub());
      }
    }
    return this.words.spec();
  }

  /**
   * Returns whether the top-level help may be shown: no subcommand is named, or a help flag comes
   * first.
   */
  private static boolean isHelp(List<String> arguments) {
    for (String argument : arguments) {
      if (argument.equals("-h") || argument.equals("--help")) {
        return true;
      }
      if (SUBCOMMANDS.stream().anyMatch(subcommand -> subcommand.name.equals(argument))) {
        return false;
      }
    }
    return true;
  }

  /** Enables offline access to data directories. Otherwise, commands need running members. */
  public KvCommand withOfflineStore(OfflineStore store) {
    offlineStore = store;
    return this;
  }

  /** Enables {@code --cluster-name}. */
  public KvCommand withClusters(ClusterNames.Locator locator) {
    options.setClusters(locator);
    return this;
  }

  OfflineStore offlineStore() {
    return offlineStore;
  }

  GlobalOptions options() {
    return options;
  }

  InputStream in() {
    return in;
  }

  KvOutputWriter out() {
    return out;
  }

  /** Prints the usage if no subcommand is given. */
  @Override
  public void run() {
    words.spec().commandLine().usage(words.spec().commandLine().getOut());
  }
}
