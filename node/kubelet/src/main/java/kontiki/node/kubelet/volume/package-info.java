/** Pod volumes: directories, mounts, and files that are kept in sync with their API objects. */
@NullMarked
package kontiki.node.kubelet.volume;

import org.jspecify.annotations.NullMarked;
