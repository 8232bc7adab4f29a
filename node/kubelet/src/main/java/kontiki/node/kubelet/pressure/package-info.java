/** The signals, thresholds and node conditions that describe resource pressure. */
@org.jspecify.annotations.NullMarked
package kontiki.node.kubelet.pressure;
