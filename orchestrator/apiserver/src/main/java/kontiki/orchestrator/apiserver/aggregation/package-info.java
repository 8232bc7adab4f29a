/** The aggregation layer, which proxies API groups to extension API servers. */
package kontiki.orchestrator.apiserver.aggregation;
