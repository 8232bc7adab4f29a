package kontiki.kvstore.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
final class HashKvCommand extends StoreCommand {
  /** The path of the database within an etcd data directory. */
  private static final String ETCD = "member/snap/db";

  @Parameters(paramLabel = "FILE|DIR", description = "A snapshot file or a data directory.")
  private Path path = Path.of("");

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description = "The highest revision to hash (default: the latest).")
  private long revision;

  @Override
  void ask() throws IOException {
    Printer printer = printer(Format.Answer.ROWS);
    printer.hashKv(hash());
  }

  private HistoryHash hash() throws IOException {
    if (!Files.exists(path)) {
      throw KvFailure.badArguments("stat " + path + ": no such file or directory");
    }
    if (!Files.isDirectory(path)) {
      return HistoryHash.read(path, revision);
    }
    Path etcd = path.resolve(ETCD);
    // After a migration, etcd's database is left in the data directory but is stale.
    return Files.exists(etcd) && !stopped().isDataDirectory(path)
        ? HistoryHash.read(etcd, revision)
        : stopped().hash(path, revision);
  }
}
