/**
 * Parses and checks the settings that Kontiki's components read from API objects. It is shared by
 * the components, by the controller that records events for wrong settings, and by {@code ctl
 * problems}.
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.objects.settings;
