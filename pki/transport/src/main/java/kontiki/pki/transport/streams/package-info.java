/** Blocking SPDY and WebSocket for upgraded connections, built on Netty's codecs. */
package kontiki.pki.transport.streams;
