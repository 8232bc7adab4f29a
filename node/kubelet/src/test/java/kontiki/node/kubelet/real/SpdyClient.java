package kontiki.node.kubelet.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.spdy.DefaultSpdyDataFrame;
import io.netty.handler.codec.spdy.DefaultSpdySynStreamFrame;
import io.netty.handler.codec.spdy.SpdyDataFrame;
import io.netty.handler.codec.spdy.SpdyFrameCodec;
import io.netty.handler.codec.spdy.SpdyRstStreamFrame;
import io.netty.handler.codec.spdy.SpdyVersion;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.UpgradedConnection;

/** A SPDY/3.1 client like kubectl's: streams with headers on an upgraded connection. */
final class SpdyClient implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 30;

  private final HttpsClient https;
  private final UpgradedConnection connection;
  private final EmbeddedChannel encoder = codec();
  private final Map<Integer, Stream> streams = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private int nextId = 1;

  /** One stream, which buffers the data that it receives. */
  final class Stream {
    private final int id;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final CompletableFuture<byte[]> complete = new CompletableFuture<>();

    private Stream(int id) {
      this.id = id;
    }

    void write(byte[] bytes, boolean last) throws IOException {
      send(new DefaultSpdyDataFrame(id, Unpooled.wrappedBuffer(bytes)).setLast(last));
    }

    /** Returns all data once the peer has closed the stream. */
    byte[] readAll() throws Exception {
      return complete.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    synchronized String receivedSoFar() {
      return received.toString(UTF_8);
    }

    private synchronized void take(ByteBuf bytes) {
      byte[] piece = new byte[bytes.readableBytes()];
      bytes.readBytes(piece);
      received.writeBytes(piece);
    }

    private synchronized void end() {
      complete.complete(received.toByteArray());
    }
  }

  /**
   * Requests the connection upgrade.
   *
   * @param protocol such as {@code v4.channel.k8s.io}
   */
  SpdyClient(TlsIdentity identity, URI address, String protocol) throws IOException {
    https = HttpsClient.createHttp1(identity);
    Headers headers =
        Headers.of(
            "connection", "Upgrade",
            "upgrade", "SPDY/3.1",
            "content-length", "0",
            "x-stream-protocol-version", protocol);
    connection = https.upgrade(new UpgradedConnection.Request("POST", address, headers));
    if (!connection.isUpgraded()) {
      throw new IOException(new String(connection.readBody(), UTF_8));
    }
    assertThat(connection.headers().first("x-stream-protocol-version")).contains(protocol);
    Thread.startVirtualThread(this::receive);
  }

  private static EmbeddedChannel codec() {
    return new EmbeddedChannel(new SpdyFrameCodec(SpdyVersion.SPDY_3_1));
  }

  /** Opens a stream with headers such as {@code streamtype}. */
  Stream open(Map<String, String> headers) throws IOException {
    Stream stream = new Stream(nextId);
    nextId += 2;
    streams.put(stream.id, stream);
    DefaultSpdySynStreamFrame frame = new DefaultSpdySynStreamFrame(stream.id, 0, (byte) 0);
    headers.forEach((name, value) -> frame.headers().add(name, value));
    send(frame);
    return stream;
  }

  Stream open(String type) throws IOException {
    return open(Map.of("streamtype", type));
  }

  private synchronized void send(Object frame) throws IOException {
    assertThat(encoder.writeOutbound(frame)).isTrue();
    for (ByteBuf bytes = encoder.readOutbound(); bytes != null; bytes = encoder.readOutbound()) {
      bytes.readBytes(connection.out(), bytes.readableBytes());
      bytes.release();
    }
    connection.out().flush();
  }

  private void receive() {
    EmbeddedChannel decoder = codec();
    byte[] buffer = new byte[64 * 1024];
    try {
      for (int read = connection.in().read(buffer);
          read >= 0;
          read = connection.in().read(buffer)) {
        decoder.writeInbound(Unpooled.copiedBuffer(buffer, 0, read));
        for (Object frame = decoder.readInbound(); frame != null; frame = decoder.readInbound()) {
          take(frame);
          ReferenceCountUtil.release(frame);
        }
      }
    } catch (IOException closed) {
      assertThat(closed).isNotNull();
    } finally {
      streams.values().forEach(Stream::end);
      closed.complete(true);
    }
  }

  private void take(Object frame) {
    if (frame instanceof SpdyDataFrame data) {
      Stream stream = streams.get(data.streamId());
      stream.take(data.content());
      if (data.isLast()) {
        stream.end();
      }
    } else if (frame instanceof SpdyRstStreamFrame reset) {
      streams.get(reset.streamId()).end();
    }
  }

  /** Waits until the peer has closed the connection. */
  boolean awaitClose() throws Exception {
    return closed.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws IOException {
    connection.close();
    https.close();
  }
}
