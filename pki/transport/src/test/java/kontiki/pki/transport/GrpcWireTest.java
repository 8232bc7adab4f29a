package kontiki.pki.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends requests frame by frame, to Kontiki's server and to the server of gRPC for Java. */
class GrpcWireTest {
  private static final int MESSAGE_LIMIT = 40_000;

  private record Response(Status.Code status, String bodyInHex) {}

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final AtomicInteger openAccounts = new AtomicInteger();
  private TlsServer server;
  private Server reference;

  @BeforeEach
  void startReference() throws IOException {
    reference =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new EchoService().definition())
            .maxInboundMessageSize(MESSAGE_LIMIT)
            .build()
            .start();
  }

  private Channel startServer(boolean onEventLoop) throws IOException {
    server =
        TlsServer.builder()
            .listenPlain(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .grpc(List.of(new EchoService().definition()))
            .neverBlocks(_ -> onEventLoop)
            .grpcAccounts(_ -> new CountedAccount())
            .limits(TransportLimits.DEFAULT.withGrpcMessageBytes(MESSAGE_LIMIT))
            .start();
    return connect(server.addresses().getFirst());
  }

  @AfterEach
  void stop() throws InterruptedException {
    Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> openAccounts.get() == 0);
    assertThat(loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).await(20_000)).isTrue();
    server.close();
    reference.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void generatedRequestsGetTheResponseOfGrpcForJava(boolean onEventLoop) throws Exception {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    Channel tested = startServer(onEventLoop);
    Channel original = connect(reference.getListenSockets().getFirst());
    Set<Status.Code> seen = EnumSet.noneOf(Status.Code.class);
    for (int i = 0; i < 400; i++) {
      boolean gzip = random.nextBoolean();
      String method = List.of("Unary", "Sum", "Sum", "Other").get(random.nextInt(4));
      Http2Headers headers = headers(method).add("grpc-encoding", gzip ? "gzip" : "identity");
      byte[] body = body(random, gzip, method.equals("Sum") ? random.nextInt(5) : 1);

      Response response = call(tested, headers, body, random);

      assertThat(response)
          .as("request %d of seed %d", i, seed)
          .isEqualTo(call(original, headers, body, random));
      seen.add(response.status());
    }
    assertThat(seen).contains(Status.Code.OK, Status.Code.INTERNAL, Status.Code.RESOURCE_EXHAUSTED);
  }

  @ParameterizedTest
  @CsvSource({
    "Unary, grpc-encoding, snappy, 000000000107, UNIMPLEMENTED",
    "Unary, grpc-encoding, gzip, 010000000107, INTERNAL",
    "Unary, grpc-timeout, soon, 000000000107, INTERNAL",
    "Unary, grpc-timeout, 99999999H, 000000000107, OK",
    "Unary, detail-bin, not base64, 000000000107, INTERNAL",
    "Unary, a$b, 1, 000000000107, OK",
    "Unary, a, 1, 000000000107000000000107, INTERNAL",
    "Unary, a, 1, '', INTERNAL",
    "Sum, a, 1, 0000000001, INTERNAL",
    "Never, grpc-timeout, 1m, 000000000107, DEADLINE_EXCEEDED"
  })
  void unusualRequestGetsAStatus(
      String method, String header, String value, String bodyInHex, Status.Code expected)
      throws Exception {
    byte[] body = ByteBufUtil.decodeHexDump(bodyInHex);
    Http2Headers headers = headers(method).add(header, value);
    assertThat(call(startServer(false), headers, body, new Random(1)).status()).isEqualTo(expected);
  }

  @Test
  void streamThatHasRespondedStillGetsTheReasonForItsEnd() throws Exception {
    Channel tested = startServer(true);
    var collector = new ResponseCollector();
    Channel stream = open(tested, headers("Bidi"), collector);
    write(stream, ByteBufUtil.decodeHexDump("000000000107"), false);
    Awaitility.await().until(() -> !collector.body.isEmpty());
    write(stream, ByteBufUtil.decodeHexDump("00ffffffff"), false);
    assertThat(collector.result.get(20, TimeUnit.SECONDS))
        .isEqualTo(new Response(Status.Code.RESOURCE_EXHAUSTED, "000000000107"));
  }

  /** The last message may be too large, incomplete, or have a reserved flag. */
  private static byte[] body(Random random, boolean gzip, int messages) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    int fault = messages == 0 ? -1 : random.nextInt(8);
    for (int i = messages - 1; i >= 0; i--) {
      int size = List.of(0, 1, 300, MESSAGE_LIMIT).get(random.nextInt(4));
      boolean tooLarge = i == 0 && fault == 0;
      byte[] message = new byte[tooLarge ? MESSAGE_LIMIT + 1 : size];
      Arrays.fill(message, (byte) random.nextInt());
      boolean compress = gzip && !tooLarge && random.nextBoolean();
      byte[] bytes = compress ? gzip(message) : message;
      body.write(i == 0 && fault == 1 ? 2 : compress ? 1 : 0);
      body.write(ByteBuffer.allocate(4).putInt(bytes.length).array());
      // The original does not notice if a message ends right after its prefix.
      body.write(bytes, 0, bytes.length - (i == 0 && fault == 2 && bytes.length > 1 ? 1 : 0));
    }
    return body.toByteArray();
  }

  private static byte[] gzip(byte[] message) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(message);
    }
    return bytes.toByteArray();
  }

  private static Http2Headers headers(String method) {
    return new DefaultHttp2Headers()
        .method("POST")
        .scheme("http")
        .authority("localhost")
        .path("/test.Echo/" + method)
        .add("content-type", "application/grpc")
        .add("te", "trailers");
  }

  private static Response call(Channel connection, Http2Headers headers, byte[] body, Random random)
      throws Exception {
    var collector = new ResponseCollector();
    Channel stream = open(connection, headers, collector);
    int at = 0;
    do {
      int end = Math.min(body.length, at + 1 + random.nextInt(random.nextBoolean() ? 8 : 30_000));
      write(stream, Arrays.copyOfRange(body, at, end), end == body.length);
      at = end;
    } while (at < body.length);
    return collector.result.get(20, TimeUnit.SECONDS);
  }

  private static Channel open(Channel connection, Http2Headers headers, ResponseCollector handler) {
    Channel stream =
        new Http2StreamChannelBootstrap(connection)
            .handler(handler)
            .open()
            .syncUninterruptibly()
            .getNow();
    stream.writeAndFlush(new DefaultHttp2HeadersFrame(headers)).syncUninterruptibly();
    return stream;
  }

  /** The write fails if the server has already responded, which is no fault. */
  private static void write(Channel stream, byte[] data, boolean end) {
    var _ = stream.writeAndFlush(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(data), end));
  }

  private Channel connect(SocketAddress address) {
    var http2 =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            channel.pipeline().addLast(Http2FrameCodecBuilder.forClient().build());
            channel
                .pipeline()
                .addLast(new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
          }
        };
    Bootstrap client = new Bootstrap().group(loop).channel(NioSocketChannel.class).handler(http2);
    return client.connect(address).syncUninterruptibly().channel();
  }

  private static final class ResponseCollector extends SimpleChannelInboundHandler<Object> {
    final CompletableFuture<Response> result = new CompletableFuture<>();
    volatile String body = "";

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object frame) {
      if (frame instanceof Http2DataFrame data) {
        body = body.concat(ByteBufUtil.hexDump(data.content()));
      } else if (frame instanceof Http2HeadersFrame trailers && trailers.isEndStream()) {
        int code = trailers.headers().getInt("grpc-status");
        result.complete(new Response(Status.fromCodeValue(code).getCode(), body));
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      result.complete(new Response(Status.Code.CANCELLED, body));
    }
  }

  private final class CountedAccount implements GrpcCallAccount {
    CountedAccount() {
      openAccounts.incrementAndGet();
    }

    @Override
    public void close() {
      openAccounts.decrementAndGet();
    }
  }
}
