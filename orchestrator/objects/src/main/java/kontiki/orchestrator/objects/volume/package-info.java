/** Pure logic for PVCs and PVs, shared by the controllers, the scheduler and the kubelet. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.objects.volume;
