package kontiki.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.checker.Verdict;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.report.Report;
import kontiki.chaos.report.VerdictFile;

/** The output directory of a run: its command, history, verdicts, member logs and report. */
record RunFolder(Path path) {

  Path history() {
    return path.resolve(Report.HISTORY);
  }

  Path report() {
    return path.resolve("report.html");
  }

  private Path verdicts() {
    return path.resolve("verdicts.jsonl");
  }

  /** Saves the verdicts and writes the report. */
  void judged(List<Verdict> verdicts) throws IOException {
    VerdictFile.write(verdicts(), verdicts);
    Report.write(path, verdicts, report());
  }

  /**
   * Saves the verdicts and writes the report of an aborted run. Does nothing if there is no
   * history.
   */
  void failed(IOException failure) throws IOException {
    if (Files.exists(history())) {
      var verdicts = new ArrayList<Verdict>();
      verdicts.add(
          new Verdict.Invalid("run", "it ended early: " + failure.getMessage(), List.of()));
      verdicts.addAll(judge());
      judged(verdicts);
    }
  }

  /**
   * Regenerates the report. Checks the history again only if no verdicts were saved.
   *
   * @throws IllegalArgumentException if the directory contains no run, or one of its files is
   *     corrupt
   */
  void reportTo(Path output) throws IOException {
    if (!Files.exists(history())) {
      throw new IllegalArgumentException(
          path
              + " does not contain "
              + Report.HISTORY
              + ": pass the directory that the run printed");
    }
    var verdicts = Files.exists(verdicts()) ? VerdictFile.read(verdicts()) : judge();
    Report.write(path, verdicts, output);
  }

  private List<Verdict> judge() throws IOException {
    return Judgement.of(HistoryFile.read(history()), InstantSource.system());
  }
}
