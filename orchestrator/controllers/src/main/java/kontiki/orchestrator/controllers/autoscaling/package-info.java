/** The HorizontalPodAutoscaler controller, which scales workloads based on metrics. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.autoscaling;
