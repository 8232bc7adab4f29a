/**
 * Translates Ingresses, Services and EndpointSlices into routes, backends and certificates. Pure.
 */
package kontiki.node.gateway.objects;
