package kontiki.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.OperationOutcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the output and exit code of the command for recorded runs. */
class ChaosCommandTest {
  @TempDir Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void passesRunWithEnoughAcknowledgedCalls() throws IOException {
    assertThat(check(60, 0)).as("%s", out).isZero();
    assertThat(err.toString()).isEmpty();
    assertThat(out.toString()).contains("60 of 60 calls acknowledged");
  }

  @Test
  void failsRunWithTooFewAcknowledgedCalls() throws IOException {
    assertThat(check(2, 60)).isEqualTo(1);
    assertThat(err.toString().lines())
        .singleElement()
        .asString()
        .startsWith("error: ")
        .contains("work: only 2 of 62 calls acknowledged");
  }

  /** The run saves its command, then fails before connecting because the certificate is missing. */
  @Test
  void savedCommandForExistingStoreHasNoFaultsOption() {
    Path run = directory.resolve("run");
    String options = "--endpoints 127.0.0.1:1 --cacert none.crt --cert none.crt --key none.key";
    var arguments = new ArrayList<>(List.of("run", "--seed", "7", "--dir", run.toString()));
    arguments.addAll(List.of(options.split(" ")));
    assertThat(execute(arguments.toArray(String[]::new))).isEqualTo(1);
    assertThat(run.resolve("command.txt")).hasContent("kontiki chaos run " + options + " --seed 7");
  }

  /** Records a history without violations and runs the check command on it. */
  private int check(int acknowledged, int unanswered) throws IOException {
    Path path = directory.resolve("history.jsonl");
    try (HistoryFile file = HistoryFile.create(path)) {
      file.append(new HistoryEvent.WatchOpened(0, 1, 2, "here"));
      for (int n = 0; n < acknowledged + unanswered; n++) {
        Change change = new Change(2 + n, Change.Kind.PUT, "k" + n, "v");
        file.append(new HistoryEvent.Invoked(0, n, new ClientOperation.Put("k" + n, "v")));
        boolean responded = n < acknowledged;
        file.append(
            new HistoryEvent.Returned(
                0,
                n,
                responded
                    ? new OperationOutcome.Written(2 + n)
                    : new OperationOutcome.Failed("no leader")));
        if (responded) {
          file.append(new HistoryEvent.WatchSaw(0, 1, change));
          file.append(new HistoryEvent.Logged(0, change));
        }
      }
      long end = 1 + acknowledged;
      file.append(new HistoryEvent.WatchProgressed(0, 1, end));
      file.append(new HistoryEvent.LogEnded(0, end));
    }
    return execute("check", path.toString());
  }

  private int execute(String... arguments) {
    return new CommandLine(new ChaosCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }
}
