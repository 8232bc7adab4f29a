/** Binds, provisions, expands and reclaims PersistentVolumes. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.persistentvolume;
