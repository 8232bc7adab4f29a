/** Routes requests, using immutable route tables. Pure. */
package kontiki.node.gateway.route;
