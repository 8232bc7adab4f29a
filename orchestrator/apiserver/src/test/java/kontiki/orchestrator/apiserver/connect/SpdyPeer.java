package kontiki.orchestrator.apiserver.connect;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.spdy.DefaultSpdyDataFrame;
import io.netty.handler.codec.spdy.DefaultSpdySynReplyFrame;
import io.netty.handler.codec.spdy.SpdyDataFrame;
import io.netty.handler.codec.spdy.SpdyFrameCodec;
import io.netty.handler.codec.spdy.SpdyPingFrame;
import io.netty.handler.codec.spdy.SpdySynStreamFrame;
import io.netty.handler.codec.spdy.SpdyVersion;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.pki.transport.Duplex;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;

/** The server side of SPDY/3.1 as container runtimes implement it: the client opens the streams. */
public final class SpdyPeer {
  private static final long WITHIN_SECONDS = 30;

  private final Duplex pipe;
  private final EmbeddedChannel decoder =
      new EmbeddedChannel(new SpdyFrameCodec(SpdyVersion.SPDY_3_1));
  private final EmbeddedChannel encoder =
      new EmbeddedChannel(new SpdyFrameCodec(SpdyVersion.SPDY_3_1));
  private final Map<Integer, Stream> streams = new ConcurrentHashMap<>();
  private final BlockingQueue<Stream> opened = new LinkedBlockingQueue<>();

  SpdyPeer(Duplex pipe) {
    this.pipe = pipe;
    Thread.startVirtualThread(this::read);
  }

  /** Accepts a request's upgrade. */
  public static SpdyPeer upgrade(HttpExchange exchange, String protocol) throws IOException {
    return new SpdyPeer(
        exchange.upgrade(
            Headers.of(
                "connection",
                "Upgrade",
                "upgrade",
                "SPDY/3.1",
                "x-stream-protocol-version",
                protocol)));
  }

  /** One stream and its received data in order, terminated by an empty element. */
  public final class Stream {
    private final BlockingQueue<Optional<byte[]>> received = new LinkedBlockingQueue<>();
    private final int id;
    private final Map<String, String> headers;

    Stream(int id, Map<String, String> headers) {
      this.id = id;
      this.headers = headers;
    }

    public String header(String name) {
      return headers.getOrDefault(name, "");
    }

    /** Returns the next chunk, or empty if the client has closed the stream. */
    public Optional<byte[]> take() throws InterruptedException {
      Optional<byte[]> piece = received.poll(WITHIN_SECONDS, TimeUnit.SECONDS);
      return piece == null ? Optional.empty() : piece;
    }

    public void write(byte[] content, boolean last) throws IOException {
      DefaultSpdyDataFrame data = new DefaultSpdyDataFrame(id, Unpooled.copiedBuffer(content));
      data.setLast(last);
      send(data);
    }
  }

  /** Returns the next stream that the client opens. */
  public Stream accept() throws InterruptedException, IOException {
    Stream stream = opened.poll(WITHIN_SECONDS, TimeUnit.SECONDS);
    if (stream == null) {
      throw new IOException("the client opens no stream");
    }
    return stream;
  }

  private synchronized void send(Object frame) throws IOException {
    encoder.writeOutbound(frame);
    for (ByteBuf bytes = encoder.readOutbound(); bytes != null; bytes = encoder.readOutbound()) {
      pipe.out().write(ByteBufUtil.getBytes(bytes));
      bytes.release();
    }
    pipe.out().flush();
  }

  private void read() {
    byte[] piece = new byte[16 * 1024];
    try {
      for (int read = pipe.in().read(piece); read >= 0; read = pipe.in().read(piece)) {
        decoder.writeInbound(Unpooled.copiedBuffer(piece, 0, read));
        for (Object frame = decoder.readInbound(); frame != null; frame = decoder.readInbound()) {
          handle(frame);
        }
      }
    } catch (IOException e) {
      // The client has disconnected.
      streams.values().forEach(stream -> stream.received.add(Optional.empty()));
      return;
    }
    streams.values().forEach(stream -> stream.received.add(Optional.empty()));
  }

  private void handle(Object frame) throws IOException {
    switch (frame) {
      case SpdySynStreamFrame opening -> {
        Map<String, String> headers = new ConcurrentHashMap<>();
        opening
            .headers()
            .forEach(
                header -> headers.put(header.getKey().toString(), header.getValue().toString()));
        Stream stream = new Stream(opening.streamId(), headers);
        streams.put(opening.streamId(), stream);
        DefaultSpdySynReplyFrame reply = new DefaultSpdySynReplyFrame(opening.streamId());
        // Netty omits the header count if there are no headers, and Go clients wait for it.
        reply.headers().set("agreed", "yes");
        send(reply);
        opened.add(stream);
      }
      case SpdyDataFrame data -> {
        Stream stream = streams.get(data.streamId());
        byte[] content = ByteBufUtil.getBytes(data.content());
        if (content.length > 0) {
          stream.received.add(Optional.of(content));
        }
        if (data.isLast()) {
          stream.received.add(Optional.empty());
        }
        data.release();
      }
      case SpdyPingFrame ping -> send(ping);
      default -> {
        // These peers ignore window updates and GOAWAY frames.
      }
    }
  }
}
