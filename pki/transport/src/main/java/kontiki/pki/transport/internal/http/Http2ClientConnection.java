package kontiki.pki.transport.internal.http;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import kontiki.pki.transport.DeadPeerDetection;
import kontiki.pki.transport.EventLoops;
import kontiki.pki.transport.Http2Client;
import kontiki.pki.transport.internal.netty.ConnectionWriteQueue;
import org.jspecify.annotations.Nullable;

/**
 * The client side of an HTTP/2 connection. It pings a silent server, and closes if the server stays
 * silent. Any thread may call the methods that are not private; the others run on the event loop.
 */
public final class Http2ClientConnection {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final int HTTPS_PORT = 443;
  private static final int MAX_HEADER_BYTES = 1 << 20;

  /** Well below the number of stream IDs, which cannot be reused. */
  private static final int MAX_REQUESTS = 1 << 29;

  private final Http2Connection state = new DefaultHttp2Connection(false);
  private final Http2Connection.PropertyKey streamKey = state.newKey();
  private final Http2ConnectionHandler codec;
  private final Channel channel =
      new ReflectiveChannelFactory<>(EventLoops.clientChannel()).newChannel();
  private final ConnectionWriteQueue queue = new ConnectionWriteQueue(channel);

  private final Http2ClientTimeouts timeouts = new Http2ClientTimeouts(channel, state, streamKey);

  /** Completes with the server's settings, which also show that it accepts the certificate. */
  private final CompletableFuture<Void> connected = new CompletableFuture<>();

  private @Nullable ChannelHandlerContext context;
  private String closeReason = "the server closed the connection";
  private boolean wasActive;

  @GuardedBy("this")
  private int maxStreams = Integer.MAX_VALUE;

  @GuardedBy("this")
  private int reservedStreams;

  @GuardedBy("this")
  private int requests;

  @GuardedBy("this")
  private boolean draining;

  private Http2ClientConnection() {
    // Refill the connection's window at once, so that an unread response does not block the others.
    state.local().flowController(new DefaultHttp2LocalFlowController(state, 0.5f, true));
    state
        .remote()
        .flowController(
            new DefaultHttp2RemoteFlowController(state, new UniformStreamByteDistributor(state)));
    FrameListener listener = new FrameListener();
    state.addListener(listener);
    codec =
        new Http2ConnectionHandlerBuilder()
            .connection(state)
            .frameListener(listener)
            .gracefulShutdownTimeoutMillis(0)
            .initialSettings(
                new Http2Settings()
                    .pushEnabled(false)
                    .initialWindowSize(Http2ClientStream.WINDOW_BYTES)
                    .maxHeaderListSize(MAX_HEADER_BYTES))
            .build();
  }

  /** Starts to connect, without blocking. */
  public static Http2ClientConnection open(URI server, SslContext tls, Duration pingInterval) {
    String host = server.getHost().replaceAll("^\\[|]$", "");
    int port = server.getPort() < 0 ? HTTPS_PORT : server.getPort();
    Http2ClientConnection created = new Http2ClientConnection();
    Channel channel = created.channel;
    SslHandler handshake = tls.newHandler(channel.alloc(), host, port);
    SSLParameters parameters = handshake.engine().getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    handshake.engine().setSSLParameters(parameters);
    var idle = new IdleStateHandler(pingInterval.toNanos(), 0, 0, TimeUnit.NANOSECONDS);
    channel.pipeline().addLast(idle, handshake, created.new ChannelListener());
    DeadPeerDetection.enable(channel);
    var _ = EventLoops.group().register(channel);
    var _ =
        channel
            .eventLoop()
            .schedule(created::checkConnected, CONNECT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    // The DNS lookup blocks.
    Thread.startVirtualThread(() -> created.connect(new InetSocketAddress(host, port)));
    return created;
  }

  private void connect(InetSocketAddress address) {
    if (address.isUnresolved()) {
      queue.add(() -> fail(new ConnectException("cannot resolve " + address.getHostString())));
      return;
    }
    var _ =
        channel
            .connect(address)
            .addListener(result -> {
              if (!result.isSuccess()) {
                fail(result.cause());
              }
            });
  }

  private void checkConnected() {
    if (!connected.isDone()) {
      fail(
          new HttpConnectTimeoutException(
              "no connection within " + CONNECT_TIMEOUT.toSeconds() + " s"));
    }
  }

  /** Waits until the connection is established, or until a {@link System#nanoTime}. */
  public void awaitConnected(long deadline) throws IOException, InterruptedException {
    try {
      connected.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new HttpConnectTimeoutException("no connection within the timeout of the request");
    } catch (ExecutionException e) {
      // Each caller gets its own exception, to which it may add suppressed ones.
      IOException failure =
          switch (connected.exceptionNow()) {
            case Http2Client.Http2UnsupportedException _ ->
                new Http2Client.Http2UnsupportedException();
            case HttpConnectTimeoutException _ -> new HttpConnectTimeoutException(describe(e));
            default ->
                wasActive
                    ? new SSLHandshakeException(describe(e))
                    : new ConnectException(describe(e));
          };
      failure.initCause(e.getCause());
      throw failure;
    }
  }

  private static String describe(Throwable failure) {
    Throwable root = Throwables.getRootCause(failure);
    return Objects.requireNonNullElse(root.getMessage(), "the connection was closed");
  }

  public synchronized boolean hasCapacity() {
    return !draining && reservedStreams < maxStreams;
  }

  public boolean isConnected() {
    return connected.state() == Future.State.SUCCESS;
  }

  public synchronized boolean isDraining() {
    return draining;
  }

  /** Reserves a stream for one request, unless all are in use or the connection is closing. */
  public synchronized boolean tryReserveStream() {
    if (!hasCapacity()) {
      return false;
    }
    reservedStreams++;
    draining = ++requests == MAX_REQUESTS;
    return true;
  }

  private synchronized void releaseStream() {
    reservedStreams--;
    if (draining) {
      closeWhenIdle();
    }
  }

  /** Accepts no more requests, and closes after the last response. */
  public synchronized void closeWhenIdle() {
    draining = true;
    if (reservedStreams == 0 && connected.isDone()) {
      abort();
    }
  }

  /** Closes the connection and fails its requests. */
  public void abort() {
    queue.add(() -> fail(new IOException("the client is closed")));
  }

  public boolean isClosed() {
    return !channel.isOpen();
  }

  private void fail(Throwable cause) {
    synchronized (this) {
      draining = true;
    }
    closeReason = describe(cause);
    timeouts.cancel();
    connected.completeExceptionally(cause);
    // Close from the first handler: GOAWAY and close_notify would wait for a dead server.
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null) {
      var _ = first.close();
    }
  }

  /** Sends a request on a reserved stream. The response must start by a {@link System#nanoTime}. */
  public Http2ClientStream send(Http2Headers head, byte[] body, long deadline) {
    return send(head, body, new Http2ClientStream(this, deadline, false));
  }

  /** Like {@link #send}, but the response must end by the deadline. */
  public Http2ClientStream sendUnary(Http2Headers head, byte[] body, long deadline) {
    return send(head, body, new Http2ClientStream(this, deadline, true));
  }

  private Http2ClientStream send(Http2Headers head, byte[] body, Http2ClientStream response) {
    queue.add(() -> write(head, body, response));
    return response;
  }

  private void write(Http2Headers head, byte[] body, Http2ClientStream response) {
    ChannelHandlerContext ctx = Objects.requireNonNull(context);
    if (!channel.isActive() || state.goAwayReceived() || !state.local().canOpenStream()) {
      releaseStream();
      response.fail(new Http2ClientStream.RefusedException());
      return;
    }
    int id = state.local().incrementAndGetNextStreamId();
    var written =
        codec.encoder().writeHeaders(ctx, id, head, 0, body.length == 0, ctx.newPromise());
    Http2Stream stream = state.stream(id);
    if (stream == null) {
      releaseStream();
      response.fail(
          new IOException("cannot send the request: " + written.cause(), written.cause()));
      return;
    }
    response.id = id;
    stream.setProperty(streamKey, response);
    timeouts.watch(response);
    if (written.cause() != null) {
      response.fail(new IOException(describe(written.cause()), written.cause()));
      stream.close();
    } else if (body.length > 0) {
      ByteBuf data = Unpooled.wrappedBuffer(body);
      var _ = codec.encoder().writeData(ctx, id, data, 0, true, ctx.newPromise());
    }
  }

  /** Lets the server send more data in place of the bytes that were read. */
  void consume(Http2ClientStream response, int bytes) {
    queue.add(() -> {
      try {
        state.local().flowController().consumeBytes(state.stream(response.id), bytes);
      } catch (Http2Exception e) {
        fail(e);
      }
    });
  }

  void cancel(Http2ClientStream response) {
    queue.add(() -> {
      if (state.stream(response.id) != null) {
        ChannelHandlerContext ctx = Objects.requireNonNull(context);
        var _ = codec.resetStream(ctx, response.id, Http2Error.CANCEL.code(), ctx.newPromise());
      }
    });
  }

  private final class ChannelListener extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      wasActive = true;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Http2Exception {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess()) {
          startHttp2(ctx);
        } else {
          fail(handshake.cause());
        }
      } else if (event instanceof IdleStateEvent idle && context != null) {
        if (idle.isFirst()) {
          var _ = codec.encoder().writePing(context, false, 0, context.newPromise());
          channel.flush();
        } else {
          fail(new IOException("the server did not respond to a ping"));
        }
      }
    }

    private void startHttp2(ChannelHandlerContext ctx) throws Http2Exception {
      String protocol = ctx.pipeline().get(SslHandler.class).applicationProtocol();
      if (!ApplicationProtocolNames.HTTP_2.equals(protocol)) {
        fail(new Http2Client.Http2UnsupportedException());
        return;
      }
      context = ctx.pipeline().addBefore(ctx.name(), null, codec).context(codec);
      state
          .local()
          .flowController()
          .incrementWindowSize(state.connectionStream(), 4 * Http2ClientStream.WINDOW_BYTES);
      channel.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      fail(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      fail(new IOException(closeReason));
    }
  }

  private final class FrameListener extends Http2EventAdapter {
    private Http2ClientStream response(int id) {
      return state.stream(id).getProperty(streamKey);
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) {
      synchronized (Http2ClientConnection.this) {
        // With a limit of 0, requests are refused instead of opening one connection after another.
        maxStreams = Math.max(1, state.local().maxActiveStreams());
        connected.complete(null);
        if (draining) {
          closeWhenIdle();
        }
      }
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx,
        int id,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean end) {
      response(id).onHeaders(headers, end);
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean end) {
      return padding + response(id).onData(data, end);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int id, long code) {
      if (code == Http2Error.REFUSED_STREAM.code()) {
        response(id).fail(new Http2ClientStream.RefusedException());
      }
    }

    @Override
    public void onGoAwayReceived(int lastId, long code, ByteBuf debugData) {
      closeWhenIdle();
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
      Http2ClientStream response = stream.getProperty(streamKey);
      if (response == null) {
        return;
      }
      releaseStream();
      if (response.isDone()) {
        return;
      }
      if (state.goAwayReceived() && stream.id() > state.local().lastStreamKnownByPeer()) {
        response.fail(new Http2ClientStream.RefusedException());
      } else {
        response.fail(new IOException(channel.isActive() ? "the stream was reset" : closeReason));
      }
    }
  }
}
