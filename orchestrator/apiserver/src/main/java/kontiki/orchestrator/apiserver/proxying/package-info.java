/** Proxies requests, responses and upgraded connections between clients and backends. */
package kontiki.orchestrator.apiserver.proxying;
