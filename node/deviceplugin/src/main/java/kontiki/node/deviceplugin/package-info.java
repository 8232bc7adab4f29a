/** The kubelet's side of the device plugin API, version v1beta1. */
@NullMarked
package kontiki.node.deviceplugin;

import org.jspecify.annotations.NullMarked;
