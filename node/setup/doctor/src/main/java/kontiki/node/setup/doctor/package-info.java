/** {@code kontiki doctor}: checks of the host and the cluster, each with a cause and a fix. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.doctor;
