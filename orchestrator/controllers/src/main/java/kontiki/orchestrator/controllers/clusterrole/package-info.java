/** Fills in the rules of aggregated ClusterRoles. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.clusterrole;
