/**
 * Translates the Gateway API (gateway.networking.k8s.io) into routes, certificates and conditions.
 * Pure, except for the classes that watch and write API objects.
 */
package kontiki.node.gateway.gatewayapi;
