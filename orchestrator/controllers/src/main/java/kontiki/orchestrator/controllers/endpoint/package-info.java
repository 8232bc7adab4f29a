/** Maintains the Endpoints and EndpointSlices of Services. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.endpoint;
