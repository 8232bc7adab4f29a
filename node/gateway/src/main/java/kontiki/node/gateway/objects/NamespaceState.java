package kontiki.node.gateway.objects;

import java.util.HashSet;
import java.util.Set;
import kontiki.node.gateway.route.Expression;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.PathRule;

/** The state that the Ingresses of one namespace share while they are translated, oldest first. */
final class NamespaceState {
  /** The compiled size of all regular expressions of a namespace, in instructions. */
  static final int MAX_EXPRESSION_SIZE = 100_000;

  /** The hosts whose {@code ImplementationSpecific} paths are all regular expressions. */
  final Set<HostPattern> regexHosts = new HashSet<>();

  final Set<HostPattern> tlsHosts = new HashSet<>();
  final PasswordFiles passwordFiles;
  private long expressionSize;

  NamespaceState(String namespace, AuthSecrets secrets) {
    passwordFiles = new PasswordFiles(namespace, secrets);
  }

  /** Returns whether no further expression may be compiled. */
  boolean isOverBudget() {
    return expressionSize > MAX_EXPRESSION_SIZE;
  }

  /**
   * @throws IllegalArgumentException if the expression is invalid or too large
   */
  PathRule compile(String path, String expression) {
    PathRule rule = PathRule.startsWithPattern(path, expression);
    expressionSize += rule.expression().map(Expression::size).orElse(0);
    return rule;
  }
}
