package kontiki.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki chaos report}: regenerates the HTML report of a run. */
@Command(
    name = "report",
    description = {
      "Regenerate the report of a run from the files in its directory.",
      "The report is one HTML page: verdicts, throughput and latency with the faults, and the calls"
          + " around each anomaly."
    })
final class ChaosReportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "DIR", description = "The directory that the run printed.")
  private Path directory = Path.of("");

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "File to write the report to; overwritten if it exists (default: report.html in DIR).")
  private @Nullable Path output;

  @Override
  public Integer call() throws IOException {
    var run = new RunDirectory(directory);
    Path page = output != null ? output : run.report();
    run.writeReport(page);
    spec.commandLine().getOut().println("report written to " + page);
    spec.commandLine().getOut().flush();
    return 0;
  }
}
