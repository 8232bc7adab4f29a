/** Maintains the desired number of pods of ReplicaSets and ReplicationControllers. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.replicaset;
