/** Request traces. */
@org.jspecify.annotations.NullMarked
package kontiki.kvstore.server.telemetry;
