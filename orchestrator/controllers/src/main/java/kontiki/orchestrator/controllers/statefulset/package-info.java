/** Manages StatefulSets, whose pods have stable names, ordinals and storage. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.statefulset;
