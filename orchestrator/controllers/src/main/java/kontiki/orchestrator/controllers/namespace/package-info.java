/** Deletes the content of terminating namespaces and finalizes them. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.namespace;
