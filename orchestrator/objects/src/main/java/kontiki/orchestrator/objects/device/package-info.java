/** The rules of dynamic resource allocation that the scheduler and the controllers share. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.objects.device;
