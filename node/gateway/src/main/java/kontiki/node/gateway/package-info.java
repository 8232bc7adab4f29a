/** The ingress and Gateway API controller and proxy: {@code kontiki gateway}. */
package kontiki.node.gateway;
