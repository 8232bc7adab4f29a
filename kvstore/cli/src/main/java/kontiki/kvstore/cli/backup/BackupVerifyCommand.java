package kontiki.kvstore.cli.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.kvstore.api.backup.BackupException;
import kontiki.kvstore.api.backup.Base;
import kontiki.kvstore.api.backup.Chain;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "verify",
    description = {
      "Verify all checksums to detect damaged and missing files.",
      "Exits with code 1 if there is a problem."
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki kv backup verify /backup")
final class BackupVerifyCommand extends AbstractKvCommand {
  @Parameters(paramLabel = "DIR", description = "The backup directory.")
  private Path directory = Path.of("");

  @Override
  public void execute() throws IOException {
    List<Chain> chains = BackupListCommand.chains(directory);
    int damaged = 0;
    for (Chain chain : chains) {
      String result;
      try {
        result = verify(chain);
      } catch (IOException e) {
        damaged++;
        result = e.getMessage();
      }
      print(chain.directory().getFileName() + ": " + result + "\n");
    }
    if (damaged > 0) {
      throw KvCommandException.failed(
          damaged + " of " + chains.size() + " backup chains are damaged");
    }
  }

  private static String verify(Chain chain) throws IOException {
    Base base = Base.read(chain.base());
    Chain.Extent extent = chain.read((_, _) -> {});
    if (base.tip().revision() != extent.first().getRevision()) {
      throw new BackupException(
          "the snapshot is at revision %d, but the changes start after revision %d"
              .formatted(base.tip().revision(), extent.first().getRevision()));
    }
    return "valid from revision %d to %d%s"
        .formatted(
            Math.max(1, base.compactRevision()),
            extent.revision(),
            extent.cutOff()
                ? "; the last write is incomplete and will be repaired by the next run"
                : "");
  }
}
