package kontiki.kvstore.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import kontiki.kvstore.api.backup.Backup;
import kontiki.kvstore.api.backup.BackupException;
import kontiki.kvstore.api.backup.Chain;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "list",
    description = {
      "Show the revisions and times that can be restored. Prints one line for each snapshot and",
      "the changes that follow it."
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki kv backup list /backup")
final class BackupListCommand extends AbstractKvCommand {
  private static final String ROW_FORMAT = "%-24s %12s %12s  %-20s  %-20s %14s%n";

  @Parameters(paramLabel = "DIR", description = "The backup directory.")
  private Path directory = Path.of("");

  @Override
  public void execute() throws IOException {
    List<Chain> chains = chains(directory);
    StringBuilder text = new StringBuilder();
    text.append(
        ROW_FORMAT.formatted("SNAPSHOT", "REVISION", "TO REVISION", "TIME", "TO TIME", "BYTES"));
    int damaged = 0;
    for (Chain chain : chains) {
      Object name = chain.directory().getFileName();
      try {
        Chain.Extent extent = chain.read((_, _) -> {});
        text.append(
            ROW_FORMAT.formatted(
                name,
                extent.first().getRevision(),
                extent.revision(),
                formatTime(extent.first().getTimeMillis()),
                formatTime(extent.timeMillis()),
                extent.bytes() + Files.size(chain.base())));
      } catch (BackupException e) {
        damaged++;
        text.append("%-24s %s%n".formatted(name, e.getMessage()));
      }
    }
    print(text.toString());
    if (damaged > 0) {
      throw KvCommandException.failed(
          damaged + " of " + chains.size() + " backup chains are damaged");
    }
  }

  static List<Chain> chains(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw KvCommandException.badArguments(directory + " is not a directory");
    }
    List<Chain> chains = new Backup(directory).chains();
    if (chains.isEmpty()) {
      throw KvCommandException.failed(directory + " contains no backup");
    }
    return chains;
  }

  static String formatTime(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
