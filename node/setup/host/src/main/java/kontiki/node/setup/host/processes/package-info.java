/** Finds the processes and cgroups of a cluster. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.processes;
