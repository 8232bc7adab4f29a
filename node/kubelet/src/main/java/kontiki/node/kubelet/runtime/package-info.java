/** Converts pods to CRI requests, and the container runtime's responses back to pod state. */
@NullMarked
package kontiki.node.kubelet.runtime;

import org.jspecify.annotations.NullMarked;
