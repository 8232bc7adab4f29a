/**
 * Bootstrap tokens, which establish mutual trust between a joining node and the cluster
 * (https://kubernetes.io/docs/reference/access-authn-authz/bootstrap-tokens/).
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.bootstrap;
