/** Assigns pod CIDRs to nodes. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.nodeipam;
