package kontiki.kvstore.cli;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "snapshot",
    description = "Save, inspect and restore snapshots.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {SnapshotCommand.Save.class, SnapshotCommand.ShowStatus.class})
final class SnapshotCommand extends GroupCommand {

  @Command(
      name = "save",
      description = {
        "Save a member's state to FILE, which etcd or 'kontiki kv snapshot restore' can restore.",
        "FILE appears only when complete. It contains secrets, so only the owner can read it"
            + " (0600)."
      },
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv snapshot save backup.db")
  static final class Save extends StoreCommand {
    @Parameters(paramLabel = "FILE", description = "The output file.")
    private Path file = Path.of("");

    @Override
    void ask() throws IOException, InterruptedException {
      if (options().connection().endpoints().size() != 1) {
        throw KvFailure.badArguments("snapshot must be requested to one selected node");
      }
      Path part = file.resolveSibling(file.getFileName() + ".part");
      Files.deleteIfExists(part);
      boolean whole = false;
      try {
        receive(part);
        move(part);
        whole = true;
      } finally {
        if (!whole) {
          Files.deleteIfExists(part);
        }
      }
      out().line("Snapshot saved at " + file);
    }

    private void receive(Path part) throws IOException, InterruptedException {
      Connection connection = options().connection();
      ManagedChannel channel = connection.channel();
      Progress progress = new Progress();
      try {
        SnapshotDownload.receive(connection.calls(channel), part, progress::show);
      } catch (NoSuchFileException e) {
        throw KvFailure.badArguments("cannot write " + file + ": its directory does not exist");
      } finally {
        progress.end();
        channel.shutdownNow();
      }
    }

    private void move(Path part) throws IOException {
      try {
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (AtomicMoveNotSupportedException e) {
        Files.move(part, file, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /** A progress line that is redrawn in place. Shown only on a terminal. */
  private static final class Progress {
    private static final long EVERY_BYTES = 8 << 20;

    private final boolean shown = Terminal.hasErrors();
    private long last;

    void show(long done, long left) {
      if (shown && done - last >= EVERY_BYTES) {
        last = done;
        System.err.printf("\r%s of %s ", GoText.bytes(done), GoText.bytes(done + left));
      }
    }

    void end() {
      if (last > 0) {
        System.err.print("\r\033[K");
      }
    }
  }

  @Command(
      name = "status",
      description = "Show a snapshot's hash, revision, key count and size.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv snapshot status backup.db -w table")
  static final class ShowStatus extends StoreCommand {
    @Parameters(paramLabel = "FILE", description = "A snapshot file, or a copy of a database file.")
    private Path file = Path.of("");

    @Override
    void ask() throws IOException {
      Printer printer = printer(Format.Answer.ROWS);
      try {
        printer.snapshot(SnapshotFile.read(file));
      } catch (NoSuchFileException e) {
        throw KvFailure.badArguments("stat " + file + ": no such file or directory");
      }
    }
  }
}
