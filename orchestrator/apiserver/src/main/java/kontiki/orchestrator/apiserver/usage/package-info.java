/** The resource metrics API (metrics.k8s.io): CPU and memory usage of nodes and pods. */
package kontiki.orchestrator.apiserver.usage;
