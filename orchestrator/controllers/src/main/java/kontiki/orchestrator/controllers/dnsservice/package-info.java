/** Maintains the Service for cluster DNS. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.dnsservice;
