/** Lists the cluster's metrics endpoints for Prometheus, and relays their responses. */
package kontiki.orchestrator.apiserver.monitoring;
