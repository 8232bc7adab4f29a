package kontiki.node.gateway.wire;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.gateway.route.Timeouts;

/** The timeouts of one exchange with a backend. Confined to the event loop of its client. */
final class ExchangeTimers {
  final Timer request;
  final Timer attempt;

  /** The gateway's default timeout, which runs until the response head arrives. */
  final Timer response;

  final Timer read;
  final Timer send;
  private final Timer idleReset;
  private final Channel client;

  /**
   * @param isGrpc disables the default response timeout, since a gRPC call may be idle for a long
   *     time
   */
  ExchangeTimers(
      Channel client, Timeouts timeouts, Limits limits, boolean isGrpc, Runnable expired) {
    this.client = client;
    var loop = client.eventLoop();
    request = new Timer(loop, timeouts.request(), expired);
    attempt = new Timer(loop, timeouts.backendRequest(), expired);
    response =
        new Timer(
            loop,
            timeouts.usesDefault() && !isGrpc ? Optional.of(limits.answer()) : Optional.empty(),
            expired);
    read = new Timer(loop, timeouts.read(), expired);
    send = new Timer(loop, timeouts.send(), expired);
    idleReset =
        new Timer(
            loop,
            timeouts.usesDefault() ? Optional.empty() : Optional.of(limits.idle().dividedBy(2)),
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
    if (idle != null && Stream.of(request, attempt, read).anyMatch(Timer::isRunning)) {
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
