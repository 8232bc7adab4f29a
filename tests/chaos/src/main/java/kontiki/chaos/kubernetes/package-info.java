/**
 * Injects faults into a full development cluster while clients exercise its API server, pods and
 * Services.
 */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.kubernetes;
