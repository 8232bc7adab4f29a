package kontiki.node.proxy.rules;

import java.io.IOException;

/** Thrown when nft or iptables rejects a rule set. The kernel keeps the previous rules. */
public final class RulesRejectedException extends IOException {
  private static final long serialVersionUID = 1;

  RulesRejectedException(String program, String error) {
    super(program + " refused the rules: " + error);
  }
}
