/** Authentication and authorization that a component's server delegates to the API server. */
package kontiki.orchestrator.component.internal.auth;
