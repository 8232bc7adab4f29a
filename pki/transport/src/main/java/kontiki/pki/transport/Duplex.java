package kontiki.pki.transport;

import java.io.InputStream;

/**
 * Both directions of an upgraded connection. Each may be used by its own thread.
 *
 * @param in the bytes from the client; returns -1 once the client has closed
 * @param out the stream to the client; blocks while the client is slow, and closing it closes the
 *     connection
 */
public record Duplex(InputStream in, ResponseBody out) {}
