/** Reproducible container images that are built without a registry. */
@NullMarked
package kontiki.node.kubelet.image;

import org.jspecify.annotations.NullMarked;
