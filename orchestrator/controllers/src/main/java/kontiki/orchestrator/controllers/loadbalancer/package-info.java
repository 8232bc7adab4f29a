/** Assigns addresses to Services of type LoadBalancer. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.loadbalancer;
