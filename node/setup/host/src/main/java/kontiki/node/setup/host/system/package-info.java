/** The interface to a host's processes, files and time, and its implementation for this host. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.system;
