/** Unix socket clients for the Container Storage Interface (CSI) and for driver registration. */
@NullMarked
package kontiki.node.csi;

import org.jspecify.annotations.NullMarked;
