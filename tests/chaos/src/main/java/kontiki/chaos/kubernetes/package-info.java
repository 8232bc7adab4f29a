/** Injects faults into a full development cluster while clients use its API, pods and Services. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.kubernetes;
