/**
 * Clients for the Container Storage Interface (CSI) and for driver registration, over Unix sockets.
 */
@NullMarked
package kontiki.node.csi;

import org.jspecify.annotations.NullMarked;
