/** Collects and reports node-to-node connectivity for {@code kontiki status --network}. */
package kontiki.node.setup.doctor.network;
