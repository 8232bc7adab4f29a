package kontiki.node.proxy.packets;

import kontiki.node.proxy.policy.PolicyRules;

/** Runs the policy tests with filtering on the postrouting hook, as in ipvs mode. */
class LeavingPolicyTest extends PolicyTest {
  @Override
  PolicyRules.Where where() {
    return PolicyRules.Where.LEAVING;
  }
}
