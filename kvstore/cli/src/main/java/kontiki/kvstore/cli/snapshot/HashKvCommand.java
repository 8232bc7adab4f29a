package kontiki.kvstore.cli.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.output.EtcdctlOutputFormat;
import kontiki.kvstore.cli.output.ResponsePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "hashkv",
    description = {
      "Show the key-value hash of a snapshot or a stopped member.",
      "Computes etcd's HashKV, which 'endpoint hashkv' shows for running members, from a snapshot,",
      "an etcd database file or a member's data directory."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv hashkv backup.db -w json",
      "  kontiki kv hashkv /var/lib/m1 --rev 1200"
    })
public final class HashKvCommand extends AbstractKvCommand {
  /** The path of the database within an etcd data directory. */
  private static final String ETCD_DB_PATH = "member/snap/db";

  @Parameters(paramLabel = "FILE|DIR", description = "A snapshot file or a data directory.")
  private Path path = Path.of("");

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description = "The highest revision to hash (default: the latest).")
  private long revision;

  @Override
  public void execute() throws IOException {
    ResponsePrinter printer = printer(EtcdctlOutputFormat.ResponseKind.ROWS);
    printer.hashKv(hash());
  }

  private KvHistoryHash hash() throws IOException {
    if (!Files.exists(path)) {
      throw KvCommandException.badArguments("stat " + path + ": no such file or directory");
    }
    if (!Files.isDirectory(path)) {
      return KvHistoryHash.read(path, revision);
    }
    Path etcdDb = path.resolve(ETCD_DB_PATH);
    // After a migration, etcd's database is left in the data directory but is stale.
    return Files.exists(etcdDb) && !offlineStore().isDataDirectory(path)
        ? KvHistoryHash.read(etcdDb, revision)
        : offlineStore().hash(path, revision);
  }
}
