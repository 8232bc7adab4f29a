package kontiki.orchestrator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Only the subcommand named on the command line is loaded. */
class CtlCommandTest {
  @Test
  void loadsOnlyNamedSubcommand() {
    assertThat(subcommands("ctl", "-n", "get", "--context=a", "logs", "run"))
        .containsExactly("logs");
    assertThat(subcommands("ctl", "--help")).contains("get", "port-forward", "bench");
    assertThat(subcommands("ctl", "-n")).contains("get", "port-forward", "bench");
  }

  private static Set<String> subcommands(String... arguments) {
    return new CommandLine(new CtlCommand(List.of(arguments))).getSubcommands().keySet();
  }
}
