/** Probes the connectivity between nodes. */
package kontiki.node.proxy.peers;
