/** Outbound calls to webhooks and kubelets: address resolution, TLS verification and timeouts. */
package kontiki.orchestrator.apiserver.outbound;
