package kontiki.bench.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class SimulateNodesOptionsTest {
  @Command
  private static final class TestCommand {
    @CommandLine.Mixin private SimulateNodesOptions options = new SimulateNodesOptions();
  }

  private static SimulateNodesOptions options(String... words) {
    TestCommand line = new TestCommand();
    new CommandLine(line).parseArgs(words);
    return line.options;
  }

  @ParameterizedTest
  @CsvSource({
    "--nodes=0, --nodes must be 1 to 16384",
    "--pods=-1, --pods must be 0 to 1000000",
    "--lose=101, --lose must be 0 to 100",
    "--node-ips=10.0.0.0/26, --node-ips must be a CIDR with room for 100 nodes",
    "--node-ips=10.0.0.1, --node-ips must be a CIDR",
    "--zones=0, --zones must be 1 to 100",
    "--kind=pod-anti-affinity, there are 1000 pods and 100 nodes"
  })
  void rejectsInvalidFlags(String flag, String message) {
    assertThatThrownBy(options(flag)::check).hasMessageContaining(message);
  }

  @ParameterizedTest
  @EnumSource(SimulatedPodKind.class)
  void parsesEveryPodKind(SimulatedPodKind kind) {
    SimulateNodesOptions options = options("--kind=" + kind, "--pods=100");
    assertThat(options.kind).isEqualTo(kind);
    assertThatCode(options::check).doesNotThrowAnyException();
    assertThat(kind.template().stringAt("metadata", "labels", "app")).isEqualTo(kind.flagValue);
  }

  @Test
  void unknownKindErrorListsValidKinds() {
    assertThatThrownBy(() -> options("--kind=odd"))
        .hasMessageContaining("'odd' is not one of plain, node-affinity, pod-anti-affinity");
  }
}
