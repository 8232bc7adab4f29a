/** The kubelet's HTTPS API, which serves logs, pods and health to the API server. */
@NullMarked
package kontiki.node.kubelet.server;

import org.jspecify.annotations.NullMarked;
