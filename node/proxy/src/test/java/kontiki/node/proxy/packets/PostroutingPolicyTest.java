package kontiki.node.proxy.packets;

import kontiki.node.proxy.policy.PolicyTableBuilder;
import org.junit.jupiter.api.Tag;

/** Runs the policy tests with filtering on the postrouting hook, as in ipvs mode. */
@Tag("long")
class PostroutingPolicyTest extends NetworkPolicyPacketTest {
  @Override
  PolicyTableBuilder.FilterHook filterHook() {
    return PolicyTableBuilder.FilterHook.POSTROUTING;
  }
}
