package kontiki.kvstore.server.gateway;

import com.google.common.io.ByteStreams;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.server.gateway.GatewayJson.BadJsonException;
import kontiki.kvstore.server.gateway.GatewayJson.RequestReader;
import kontiki.kvstore.server.gateway.GrpcGatewayPathTable.Route;
import kontiki.kvstore.server.memory.CallMemory;
import kontiki.kvstore.server.memory.ClientMemory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.ResponseBody;
import org.jspecify.annotations.Nullable;

/**
 * Serves the gRPC services as JSON over HTTP. Requests use gRPC's in-process transport, so they
 * pass through the same services and interceptors as gRPC requests. As in etcd, the client
 * certificate is not passed on, so gateway clients are identified by token only. A stream is
 * written as one JSON object per line, as fast as the client reads it. Thread-safe.
 */
public final class JsonGateway implements AutoCloseable {
  private static final Headers JSON =
      Headers.of(
          "content-type", "application/json", "grpc-metadata-content-type", "application/grpc");
  private static final String METADATA_PREFIX = "grpc-metadata-";
  private static final Pattern METADATA_NAME = Pattern.compile("[0-9a-z._-]+");
  private static final Pattern BETA_PREFIX = Pattern.compile("^/v3beta/");

  /** A response up to this size is converted at once, and sent with its length. */
  private static final int MAX_BUFFERED_BYTES = 16 << 10;

  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final GrpcGatewayPathTable routes;
  private final int maxBodyBytes;
  private final ClientMemory budget;
  private final GatewayCallMemory calls = new GatewayCallMemory();
  private final Server server;
  private final ManagedChannel channel;

  /**
   * @param services all services that etcd's gateway exposes
   * @param maxBodyBytes the maximum size of one JSON value
   */
  public JsonGateway(
      List<ServerServiceDefinition> services, int maxBodyBytes, ClientMemory budget) {
    this.budget = budget;
    this.routes = new GrpcGatewayPathTable(services);
    this.maxBodyBytes = maxBodyBytes;
    String name = InProcessServerBuilder.generateName();
    try {
      this.server =
          InProcessServerBuilder.forName(name)
              .executor(executor)
              .addServices(services)
              .intercept(calls)
              .build()
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.channel =
        InProcessChannelBuilder.forName(name)
            .executor(executor)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  /**
   * Handles a request. Blocks until the call completes.
   *
   * @param allowedOrigins matches the web origins that may send requests
   */
  public void handle(HttpExchange exchange, Predicate<String> allowedOrigins)
      throws IOException, InterruptedException {
    Route route = routes.find(BETA_PREFIX.matcher(exchange.path()).replaceFirst("/v3/"));
    if (route == null) {
      exchange.respond(404, "Not Found\n");
    } else if (!exchange.method().equals("POST")) {
      exchange.respond(405, "Method Not Allowed\n");
    } else if (!exchange.header("origin").map(allowedOrigins::test).orElse(true)) {
      // Browsers send Origin with every POST. The member serves no pages, so the request is
      // cross-origin.
      String reason = "web pages from this origin may not use the JSON gateway; see --cors";
      fail(exchange, Status.PERMISSION_DENIED.withDescription(reason));
    } else {
      Context.CancellableContext caller = Context.ROOT.withCancellation();
      Context previous = caller.attach();
      Metadata headers = metadata(exchange);
      try (CallMemory memory = new CallMemory(budget, CallMemory.Protocol.JSON)) {
        calls.add(headers, memory);
        exchange.onClose(() -> executor.execute(() -> caller.cancel(null)));
        call(exchange, route, headers, memory);
      } finally {
        calls.remove(headers);
        caller.detach(previous);
        caller.cancel(null);
      }
    }
  }

  private void call(HttpExchange exchange, Route route, Metadata headers, CallMemory memory)
      throws IOException, InterruptedException {
    Channel intercepted =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    RequestReader requests =
        new RequestReader(exchange.body(), route.prototype(), maxBodyBytes, memory);
    Message first;
    try {
      first = requests.next();
    } catch (BadJsonException e) {
      fail(exchange, Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
      return;
    } catch (RefusedException e) {
      memory.releaseRequest();
      if (route.method().getType().clientSendsOneMessage()) {
        // Many HTTP/1.1 clients read no response before they have sent their whole request.
        ByteStreams.exhaust(ByteStreams.limit(exchange.body(), maxBodyBytes));
      }
      fail(exchange, e.error().status());
      return;
    }
    if (route.method().getType() == MethodType.UNARY) {
      unary(exchange, intercepted, route, first == null ? route.prototype() : first);
      return;
    }
    GrpcGatewayStreamingCall call = GrpcGatewayStreamingCall.start(intercepted, route.method());
    try {
      stream(exchange, route, call, requests, first);
    } finally {
      call.cancel("the HTTP request has finished", null);
    }
  }

  private static void unary(
      HttpExchange exchange, Channel intercepted, Route route, Message request) throws IOException {
    Message response;
    try {
      response =
          ClientCalls.blockingUnaryCall(intercepted, route.method(), CallOptions.DEFAULT, request);
    } catch (StatusRuntimeException e) {
      fail(exchange, e.getStatus());
      return;
    }
    if (response.getSerializedSize() <= MAX_BUFFERED_BYTES) {
      exchange.respond(200, JSON, GatewayJson.toJson(response).getBytes(StandardCharsets.UTF_8));
    } else {
      write(exchange.stream(200, JSON), "", response, "");
    }
  }

  /** Forwards requests on a separate thread, because a client may keep sending while it reads. */
  private void stream(
      HttpExchange exchange,
      Route route,
      GrpcGatewayStreamingCall call,
      RequestReader requests,
      @Nullable Message first)
      throws IOException, InterruptedException {
    executor.execute(Context.current().wrap(() -> send(route, call, requests, first)));
    ResponseBody out = null;
    try {
      Message response = call.read();
      while (response != null) {
        out = out == null ? exchange.stream(200, JSON) : out;
        write(out, "{\"result\":", response, "}\n");
        response = call.read();
      }
      if (out == null) {
        var _ = exchange.stream(200, JSON);
      }
    } catch (StatusException e) {
      int http = GrpcHttpStatus.of(e.getStatus().getCode());
      out = out == null ? exchange.stream(http, JSON) : out;
      write(out, GatewayJson.streamError(e.getStatus(), http).toString());
    }
  }

  private static void send(
      Route route, GrpcGatewayStreamingCall call, RequestReader requests, @Nullable Message first) {
    try {
      Message next = first == null ? route.prototype() : first;
      while (next != null) {
        if (!call.write(next) || route.method().getType() == MethodType.SERVER_STREAMING) {
          break;
        }
        next = requests.next();
      }
      call.halfClose();
    } catch (BadJsonException | RefusedException e) {
      call.cancel(e.getMessage(), e);
    } catch (IllegalStateException e) {
      // The call is already closed. The reading thread reports its status.
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void write(ResponseBody out, String line) throws IOException {
    out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  /** Converts the message while it is sent, because its JSON can be many times its size. */
  private static void write(ResponseBody out, String before, Message message, String after)
      throws IOException {
    Writer text = new OutputStreamWriter(out, StandardCharsets.UTF_8);
    GatewayJson.write(message, text.append(before));
    text.append(after).flush();
  }

  private static void fail(HttpExchange exchange, Status status) {
    exchange.respond(
        GrpcHttpStatus.of(status.getCode()),
        Headers.of("content-type", "application/json"),
        GatewayJson.error(status).toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Builds the gRPC metadata. As in etcd, the token is the entire Authorization header. */
  private static Metadata metadata(HttpExchange exchange) {
    Metadata metadata = new Metadata();
    put(metadata, "grpcgateway-accept", exchange.header("accept").orElse("*/*"));
    exchange
        .header("authorization")
        .ifPresent(value -> {
          put(metadata, "authorization", value);
          put(metadata, "token", value);
        });
    exchange
        .headers()
        .forEach((name, value) -> {
          String lower = name.toLowerCase(Locale.ROOT);
          if (lower.startsWith(METADATA_PREFIX) && !lower.endsWith("-bin")) {
            put(metadata, lower.substring(METADATA_PREFIX.length()), value);
          }
        });
    return metadata;
  }

  private static void put(Metadata metadata, String name, String value) {
    if (METADATA_NAME.matcher(name).matches()) {
      metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    }
  }

  @Override
  public void close() {
    var _ = channel.shutdownNow();
    var _ = server.shutdownNow();
    executor.shutdown();
  }
}
