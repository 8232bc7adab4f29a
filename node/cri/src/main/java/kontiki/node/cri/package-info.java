/**
 * The Container Runtime Interface (CRI) v1: the interface to a container runtime, a client over a
 * Unix socket, and an in-memory runtime for tests and simulated nodes.
 */
@NullMarked
package kontiki.node.cri;

import org.jspecify.annotations.NullMarked;
