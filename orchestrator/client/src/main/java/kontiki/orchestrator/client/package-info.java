/**
 * The Kubernetes client used by Kontiki's components: REST requests, informers, work queues and
 * leader election.
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.client;
