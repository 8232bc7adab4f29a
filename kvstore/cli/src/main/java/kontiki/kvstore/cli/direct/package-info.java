/**
 * A minimal gRPC client for short-lived commands: unary calls over HTTP/2 and the JDK's TLS,
 * loading as few classes as possible. See docs/decisions for the measurements.
 */
@org.jspecify.annotations.NullMarked
package kontiki.kvstore.cli.direct;
