/**
 * Safe access to files that containers can change, through handles that never follow symbolic
 * links.
 */
@NullMarked
package kontiki.node.kubelet.files;

import org.jspecify.annotations.NullMarked;
