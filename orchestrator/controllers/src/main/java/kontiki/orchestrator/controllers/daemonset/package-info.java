/** Runs one pod of each DaemonSet on every eligible node. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.daemonset;
