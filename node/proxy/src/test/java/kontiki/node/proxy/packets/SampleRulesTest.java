package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.List;
import kontiki.node.proxy.SampleRules;
import kontiki.node.proxy.program.Program;
import org.junit.jupiter.api.Test;

class SampleRulesTest {
  /** Ubuntu 22.04 ships nft 1.0.2, which rejects variable-size integers in concatenations. */
  @Test
  void theRulesAvoidWhatNft102Rejects() {
    assertThat(SampleRules.nftScript())
        .contains(
            "numgen random",
            "dnat ip to",
            "dnat ip addr . port to",
            "update @",
            "table ip kontiki-policies")
        .doesNotContain("typeof")
        .doesNotContainPattern("\\. (numgen|jhash|symhash)|mod \\d+ \\.");
  }

  @Test
  void theRulesLoadInAnEmptyNetworkNamespace() throws IOException {
    assumeTrue(Lab.isPossible(), "needs root, nft, nsenter and conntrack");
    Program.Result result =
        Program.attempt(SampleRules.nftScript(), List.of("unshare", "--net", "nft", "-f", "-"));
    assertThat(result.isSuccess()).as(result.output()).isTrue();
  }
}
