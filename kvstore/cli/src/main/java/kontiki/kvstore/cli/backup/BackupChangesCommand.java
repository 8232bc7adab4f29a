package kontiki.kvstore.cli.backup;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import kontiki.kvstore.api.backup.Chain;
import kontiki.kvstore.api.pb.BackupRecord;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.output.GoFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "changes",
    description = {
      "List the recorded puts and deletes, for example to find the revision before a mistake.",
      "Prints one line per change: revision, time, PUT or DELETE, key."
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki kv backup changes /backup /config/ | grep DELETE")
final class BackupChangesCommand extends AbstractKvCommand {
  private static final int BUFFER_CHARACTERS = 1 << 16;

  @Parameters(index = "0", paramLabel = "DIR", description = "The backup directory.")
  private Path directory = Path.of("");

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "Show only keys with this prefix.")
  private String prefix = "";

  private final StringBuilder text = new StringBuilder();
  private int history;
  private long lastPrintedRevision;

  @Override
  public void execute() throws IOException {
    ByteString keyPrefix = ByteString.copyFromUtf8(prefix);
    try {
      for (Chain chain : BackupListCommand.chains(directory)) {
        int chainHistory = chain.first().getHistory();
        if (chainHistory != history) {
          history = chainHistory;
          lastPrintedRevision = 0;
        }
        // Changes recorded while a new snapshot was being taken appear in both chains.
        long skipThrough = lastPrintedRevision;
        chain.read((record, _) -> appendEvents(record, skipThrough, keyPrefix));
      }
    } finally {
      print(text.toString());
    }
  }

  private void appendEvents(BackupRecord record, long after, ByteString keyPrefix) {
    for (Event event : record.getEventsList()) {
      long revision = event.getKv().getModRevision();
      if (revision > after && event.getKv().getKey().startsWith(keyPrefix)) {
        text.append(revision)
            .append(' ')
            .append(BackupListCommand.formatTime(record.getTimeMillis()))
            .append(' ')
            .append(event.getType())
            .append(' ')
            .append(GoFormat.quote(event.getKv().getKey()))
            .append('\n');
      }
      lastPrintedRevision = Math.max(lastPrintedRevision, revision);
    }
    if (text.length() > BUFFER_CHARACTERS) {
      print(text.toString());
      text.setLength(0);
    }
  }
}
