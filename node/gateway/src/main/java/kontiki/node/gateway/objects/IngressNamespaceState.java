package kontiki.node.gateway.objects;

import java.util.HashSet;
import java.util.Set;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.PathMatcher;
import kontiki.node.gateway.route.RouteRegex;

/** The state that the Ingresses of one namespace share while they are translated, oldest first. */
final class IngressNamespaceState {
  /** The compiled size of all regular expressions of a namespace, in instructions. */
  static final int MAX_EXPRESSION_SIZE = 100_000;

  /** The hosts on which an Ingress has turned the paths of others into regular expressions. */
  final Set<HostPattern> regexHosts = new HashSet<>();

  final Set<HostPattern> tlsHosts = new HashSet<>();
  final String namespace;
  final IngressClusterState cluster;
  final BasicAuthUserReader passwordFiles;
  private long expressionSize;

  IngressNamespaceState(String namespace, IngressClusterState cluster) {
    this.namespace = namespace;
    this.cluster = cluster;
    passwordFiles = new BasicAuthUserReader(namespace, cluster.context.secrets());
  }

  /** Returns whether no further expression may be compiled. */
  boolean isOverBudget() {
    return expressionSize > MAX_EXPRESSION_SIZE;
  }

  /**
   * @throws IllegalArgumentException if the expression is invalid, or exceeds a limit
   */
  RouteRegex compile(String expression) {
    NginxAnnotationReader.require(!expression.isEmpty(), "it is empty");
    NginxAnnotationReader.require(
        !isOverBudget(), "the regular expressions of this namespace are too large");
    RouteRegex compiled = RouteRegex.compile(expression);
    expressionSize += compiled.size();
    return compiled;
  }

  /**
   * @throws IllegalArgumentException if the expression is invalid or too large
   */
  PathMatcher compile(String path, String expression) {
    PathMatcher rule = PathMatcher.startsWithPattern(path, expression);
    expressionSize += rule.expression().map(RouteRegex::size).orElse(0);
    return rule;
  }
}
