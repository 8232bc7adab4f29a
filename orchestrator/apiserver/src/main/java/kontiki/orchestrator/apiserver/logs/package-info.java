/** Log search: authorizes a query, sends it to the kubelets and merges their results by time. */
package kontiki.orchestrator.apiserver.logs;
