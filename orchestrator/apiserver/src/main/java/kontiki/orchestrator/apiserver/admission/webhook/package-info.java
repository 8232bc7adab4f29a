/** Mutating and validating admission webhooks. */
package kontiki.orchestrator.apiserver.admission.webhook;
