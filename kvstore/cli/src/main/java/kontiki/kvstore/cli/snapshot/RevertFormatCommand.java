package kontiki.kvstore.cli.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.kvstore.cli.AbstractKvCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "revert-format",
    description = {
      "Convert a stopped member's data to the format of Kontiki 1.0.",
      "Needs free disk space for one more copy of the live values. If it is interrupted, run it",
      "again. Starting this version converts the data forward again."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  kontiki kv revert-format /var/lib/m1"})
public final class RevertFormatCommand extends AbstractKvCommand {
  @Parameters(paramLabel = "DIR", arity = "1..*", description = "The data directory of a member.")
  private List<Path> directories = List.of();

  @Override
  public void execute() throws IOException {
    for (Path directory : directories) {
      print("Converting " + directory + " ...\n");
      offlineStore().revertFormat(directory);
      print(directory + " has format 6, which Kontiki 1.0 can open.\n");
    }
  }
}
