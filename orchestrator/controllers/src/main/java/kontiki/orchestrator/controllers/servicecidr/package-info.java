/** Marks ServiceCIDRs as ready and protects them from deletion while they are in use. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.servicecidr;
