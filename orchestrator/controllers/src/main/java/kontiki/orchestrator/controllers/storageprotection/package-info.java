/** Protects PVCs, PVs and VolumeAttributesClasses from deletion while they are in use. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.storageprotection;
