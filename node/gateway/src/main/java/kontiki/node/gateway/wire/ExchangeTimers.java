package kontiki.node.gateway.wire;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.gateway.route.RouteTimeouts;

/** The timeouts of one exchange with a backend. Confined to the event loop of its client. */
final class ExchangeTimers {
  final GatewayTimeoutTimer request;
  final GatewayTimeoutTimer attempt;

  /** The gateway's default timeout, which runs until the response head arrives. */
  final GatewayTimeoutTimer response;

  final GatewayTimeoutTimer read;
  final GatewayTimeoutTimer send;
  private final GatewayTimeoutTimer idleReset;
  private final Channel client;

  /**
   * @param isGrpc disables the default response timeout, since a gRPC call may be idle for a long
   *     time
   */
  ExchangeTimers(
      Channel client,
      RouteTimeouts timeouts,
      GatewayLimits limits,
      boolean isGrpc,
      Runnable onTimeout) {
    this.client = client;
    var loop = client.eventLoop();
    request = new GatewayTimeoutTimer(loop, timeouts.request(), onTimeout);
    attempt = new GatewayTimeoutTimer(loop, timeouts.backendRequest(), onTimeout);
    response =
        new GatewayTimeoutTimer(
            loop,
            timeouts.usesDefault() && !isGrpc
                ? Optional.of(limits.responseTimeout())
                : Optional.empty(),
            onTimeout);
    read = new GatewayTimeoutTimer(loop, timeouts.read(), onTimeout);
    send = new GatewayTimeoutTimer(loop, timeouts.send(), onTimeout);
    idleReset =
        new GatewayTimeoutTimer(
            loop,
            timeouts.usesDefault()
                ? Optional.empty()
                : Optional.of(limits.idleTimeout().dividedBy(2)),
            this::resetIdleTimeout);
  }

  void start() {
    request.restart();
    idleReset.restart();
  }

  /** A timeout of the route may be longer than the idle timeout of the client's connection. */
  private void resetIdleTimeout() {
    Channel connection = client instanceof Http2StreamChannel ? client.parent() : client;
    IdleStateHandler idle = connection.pipeline().get(IdleStateHandler.class);
    if (idle != null
        && Stream.of(request, attempt, read).anyMatch(GatewayTimeoutTimer::isRunning)) {
      idle.resetReadTimeout();
    }
    idleReset.restart();
  }

  void stopAttempt() {
    attempt.stop();
    response.stop();
    read.stop();
    send.stop();
  }

  void stop() {
    stopAttempt();
    request.stop();
    idleReset.stop();
  }
}
