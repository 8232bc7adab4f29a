package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.orchestrator.api.value.Sha256;

/** Validates rules with the real nft and iptables, each time in a new network namespace. */
final class FirewallRuleValidator {
  private final Set<String> accepted = new HashSet<>();

  FirewallRuleValidator() {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
  }

  void nft(NftRuleSet rules) throws IOException {
    run(rules.replacement(), "nft", "--check", "-f", "-");
  }

  void run(String rules, String... command) throws IOException {
    if (accepted.add(Sha256.hex(rules))) {
      List<String> isolated =
          Stream.concat(Stream.of("unshare", "--net"), Stream.of(command)).toList();
      CommandRunner.Result result = CommandRunner.tryRun(rules, isolated);
      assertThat(result.isSuccess()).as(result.errors()).isTrue();
    }
  }
}
