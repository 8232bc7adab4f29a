/** Safe access to files that containers can change, through handles that never follow symlinks. */
@NullMarked
package kontiki.node.kubelet.files;

import org.jspecify.annotations.NullMarked;
