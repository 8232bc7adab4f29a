/**
 * An in-memory API server for tests and simulations of clients. It follows the real API contract
 * and uses no sockets.
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.client.memory;
