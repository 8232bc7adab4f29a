package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.List;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.SampleNftRules;
import org.junit.jupiter.api.Test;

class SampleRulesTest {
  /** Ubuntu 22.04 ships nft 1.0.2, which rejects variable-size integers in concatenations. */
  @Test
  void avoidsSyntaxThatNft102Rejects() {
    assertThat(SampleNftRules.nftScript())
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
  void loadsInEmptyNetworkNamespace() throws IOException {
    assumeTrue(NetworkLab.isSupported(), "needs root, nft, nsenter and conntrack");
    CommandRunner.Result result =
        CommandRunner.tryRun(
            SampleNftRules.nftScript(), List.of("unshare", "--net", "nft", "-f", "-"));
    assertThat(result.isSuccess()).as(result.output()).isTrue();
  }
}
