/** The address that moves between the gateways of a cluster. */
@NullMarked
package kontiki.node.gateway.virtualip;

import org.jspecify.annotations.NullMarked;
