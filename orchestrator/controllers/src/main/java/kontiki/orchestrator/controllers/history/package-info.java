/** The revision history of DaemonSet and StatefulSet pod templates. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.history;
