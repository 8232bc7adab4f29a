/** Records events for settings that are wrong or unsupported. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.settings;
