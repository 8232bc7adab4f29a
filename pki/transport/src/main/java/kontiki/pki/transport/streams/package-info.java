/**
 * Blocking SPDY and WebSocket implementations for upgraded connections, built on Netty's codecs.
 */
package kontiki.pki.transport.streams;
