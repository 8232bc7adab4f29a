/** The queries and results of log search, shared by the kubelet, the API server and the CLI. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.logs;
