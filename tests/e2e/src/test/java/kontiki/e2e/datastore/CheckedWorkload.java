package kontiki.e2e.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import kontiki.e2e.fixture.BackgroundProcess;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Testbed;

/**
 * Runs the clients of {@code kontiki chaos} outside the guests. Closing it checks their history.
 */
final class CheckedWorkload implements AutoCloseable {
  /**
   * Without "work": the share of acknowledged calls depends on how long the guests take to boot.
   */
  private static final List<String> CHECKERS =
      List.of("linearizable", "lost-writes", "watches", "transactions", "revisions");

  private final Testbed testbed;
  private final Path output;
  private final BackgroundProcess process;

  CheckedWorkload(Testbed testbed, GuestDatastore datastore, long seed) {
    this.testbed = testbed;
    Path directory = datastore.members().getFirst().host().logDirectory().resolve("chaos-" + seed);
    output = Path.of(directory + ".log");
    String command =
        "KONTIKI_JVM_OPTIONS=-XX:TieredStopAtLevel=1 %s chaos run --until-eof --time=86400 --clients=3 --delay=200 --seed=%d --dir=%s %s"
            .formatted(
                GuestDatastore.KONTIKI,
                seed,
                directory,
                datastore.clientFlags(datastore.members()));
    process =
        new BackgroundProcess(
            output, testbed.network().enter("sh", "-c", command + "; echo exit code $?"));
    process.awaitReady(
        GuestDatastore.TIMEOUT_SECONDS,
        () -> assertThat(output).content().contains("acknowledged"));
  }

  @Override
  public void close() {
    process.close();
    String verdicts = LocalCommands.run("grep", "-v", "^ *[0-9.]* s ", output.toString()).output();
    testbed.step(verdicts);
    assertThat(verdicts).doesNotContain("INVALID");
    CHECKERS.forEach(checker -> assertThat(verdicts).containsPattern("(?m)^valid +" + checker));
  }
}
