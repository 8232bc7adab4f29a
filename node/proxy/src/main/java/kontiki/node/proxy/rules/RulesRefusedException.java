package kontiki.node.proxy.rules;

import java.io.IOException;

/** Thrown when nft or iptables rejects a rule set. The kernel keeps the previous rules. */
public final class RulesRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  RulesRefusedException(String program, String error) {
    super(program + " refused the rules: " + error);
  }
}
