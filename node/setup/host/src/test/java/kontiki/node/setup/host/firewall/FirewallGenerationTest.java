package kontiki.node.setup.host.firewall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import kontiki.base.process.CommandRunner;
import org.junit.jupiter.api.Test;

class FirewallGenerationTest {
  @Test
  void changesWithRulesButNotWithListing() throws IOException {
    List<String> generations =
        generationsAfter(
            "true", "iptables-nft -S", "iptables-nft -P FORWARD DROP", "nft flush ruleset");

    assertThat(generations).hasSize(4).doesNotContain("unknown");
    assertThat(generations.get(1)).isEqualTo(generations.get(0));
    assertThat(generations.subList(1, 4)).doesNotHaveDuplicates();
  }

  @Test
  void isUnknownOnceLegacyIptablesIsInUse() throws IOException {
    assumeTrue(worksInNewNamespace("iptables-legacy", "-S"), "needs root and iptables-legacy");
    assertThat(generationsAfter("iptables-legacy -P FORWARD DROP")).containsExactly("unknown");
  }

  private static boolean worksInNewNamespace(String program, String argument) throws IOException {
    return CommandRunner.tryRun("", List.of("unshare", "--net", program, argument)).isSuccess();
  }

  private static List<String> generationsAfter(String... commands) throws IOException {
    assumeTrue(worksInNewNamespace("iptables-nft", "-S"), "needs root and nft");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    return CommandRunner.runWithInput(
            String.join("\n", commands),
            "unshare",
            "--net",
            java,
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            classPath,
            Reader.class.getName())
        .lines()
        .toList();
  }

  /** Runs each line of its input as a command, and prints the generation after it. */
  static final class Reader {
    private Reader() {}

    static void main() throws IOException {
      for (String command = IO.readln(); command != null; command = IO.readln()) {
        CommandRunner.run("sh", "-c", command);
        OptionalInt generation = FirewallGeneration.read();
        IO.println(generation.isPresent() ? generation.getAsInt() : "unknown");
      }
    }
  }
}
