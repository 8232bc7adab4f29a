package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import kontiki.pki.transport.TlsIdentity;

/**
 * One connection with many GET requests, whose client reads only the start of each response. HTTP
 * libraries would buffer megabytes of them, so this class writes the HTTP/2 frames itself.
 */
final class UnreadRequests implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Enough for a Status. The window is never replenished. */
  private static final int WINDOW_BYTES = 600;

  /** The server disconnects a client that has more than 128 HTTP/1.1 requests waiting. */
  private static final int MAX_PIPELINED = 128;

  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final short INITIAL_WINDOW_SIZE = 4;
  private static final byte STATUS_200 = (byte) 0x88;

  /** The same request, sent {@code count} times as a user with all permissions. */
  record Burst(String user, String path, String accept, int count) {}

  private final SSLSocket socket;
  private final DataOutputStream out;

  /** The start of the body of each response with another status than 200. */
  final List<String> refusals = new ArrayList<>();

  private UnreadRequests(TlsIdentity identity, String server, String protocol) throws IOException {
    URI uri = URI.create(server);
    socket =
        (SSLSocket)
            identity.sslContext().getSocketFactory().createSocket(uri.getHost(), uri.getPort());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {protocol});
    socket.setSSLParameters(parameters);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
  }

  /** Pipelines the requests with HTTP/1.1, and reads one byte. */
  static UnreadRequests overHttp1(TlsIdentity identity, String server, Burst burst)
      throws IOException {
    UnreadRequests requests = new UnreadRequests(identity, server, "http/1.1");
    String request =
        "GET %s HTTP/1.1\r\nhost: test\r\naccept: %s\r\nimpersonate-user: %s\r\nimpersonate-group: system:masters\r\n\r\n"
            .formatted(burst.path(), burst.accept(), burst.user());
    requests.out.writeBytes(request.repeat(Math.min(burst.count(), MAX_PIPELINED)));
    requests.out.flush();
    if (requests.socket.getInputStream().read() < 0) {
      throw new IOException("no response to " + burst);
    }
    return requests;
  }

  /** Returns once each request has been accepted, refused or aborted. */
  static UnreadRequests overHttp2(TlsIdentity identity, String server, Burst burst)
      throws IOException {
    UnreadRequests requests = new UnreadRequests(identity, server, "h2");
    requests.send(burst);
    requests.awaitResponses(burst.count());
    return requests;
  }

  private void send(Burst burst) throws IOException {
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    frame(
        SETTINGS,
        0,
        0,
        ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(WINDOW_BYTES).array());
    frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(WINDOW_BYTES * burst.count()).array());
    byte[] headers =
        literals(
            List.of(
                ":method=GET",
                ":scheme=https",
                ":authority=test",
                ":path=" + burst.path(),
                "accept=" + burst.accept(),
                "impersonate-user=" + burst.user(),
                "impersonate-group=system:masters"));
    for (int i = 0; i < burst.count(); i++) {
      frame(HEADERS, END_STREAM | END_HEADERS, 2 * i + 1, headers);
    }
    out.flush();
  }

  /** Encodes fields of fewer than 127 characters without compression (RFC 7541, 6.2.2). */
  private static byte[] literals(List<String> fields) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (String field : fields) {
      block.write(0);
      for (String part : field.split("=", 2)) {
        block.write(part.length());
        block.writeBytes(part.getBytes(ISO_8859_1));
      }
    }
    return block.toByteArray();
  }

  private void frame(int type, int flags, int stream, byte[] payload) throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.write(flags);
    out.writeInt(stream);
    out.write(payload);
  }

  private void awaitResponses(int count) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    Set<Integer> answered = new HashSet<>();
    while (answered.size() < count) {
      int lengthAndType = in.readInt();
      int type = lengthAndType & 0xff;
      in.skipNBytes(1);
      int stream = in.readInt();
      byte[] payload = in.readNBytes(lengthAndType >>> 8);
      if (type == RST_STREAM || (type == HEADERS && payload[0] == STATUS_200)) {
        answered.add(stream);
      } else if (type == DATA && answered.add(stream)) {
        refusals.add(new String(payload, ISO_8859_1));
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
