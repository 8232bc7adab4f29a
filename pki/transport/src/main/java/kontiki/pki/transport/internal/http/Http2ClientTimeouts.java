package kontiki.pki.transport.internal.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Times out the requests of one connection. A timer for each request would cost more than sending
 * it, so there is one, for the earliest deadline. Confined to the event loop.
 */
final class Http2ClientTimeouts {
  private final Channel channel;
  private final Http2Connection streams;
  private final Http2Connection.PropertyKey responseKey;
  private @Nullable Future<?> timer;
  private long timerDeadline;

  Http2ClientTimeouts(
      Channel channel, Http2Connection streams, Http2Connection.PropertyKey responseKey) {
    this.channel = channel;
    this.streams = streams;
    this.responseKey = responseKey;
  }

  void watch(Http2ClientStream response) {
    if (timer == null || response.deadline - timerDeadline < 0) {
      cancel();
      timerDeadline = response.deadline;
      long delay = timerDeadline - System.nanoTime();
      timer = channel.eventLoop().schedule(this::checkAll, delay, TimeUnit.NANOSECONDS);
    }
  }

  void cancel() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void checkAll() {
    timer = null;
    try {
      streams.forEachActiveStream(stream -> {
        check(stream.getProperty(responseKey));
        return true;
      });
    } catch (Http2Exception e) {
      channel.pipeline().fireExceptionCaught(e);
    }
  }

  private void check(@Nullable Http2ClientStream response) {
    if (response == null || !response.canTimeOut()) {
      return;
    }
    if (System.nanoTime() - response.deadline >= 0) {
      response.timeOut();
    } else {
      watch(response);
    }
  }
}
