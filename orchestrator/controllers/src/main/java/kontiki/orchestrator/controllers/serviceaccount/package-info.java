/** Provides each namespace with its default ServiceAccount and the cluster's root CA bundle. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.serviceaccount;
