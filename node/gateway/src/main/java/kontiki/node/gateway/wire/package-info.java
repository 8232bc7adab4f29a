/** The Netty data path for client and backend connections. Each exchange runs on one event loop. */
package kontiki.node.gateway.wire;
