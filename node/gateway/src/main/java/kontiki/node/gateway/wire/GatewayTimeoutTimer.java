package kontiki.node.gateway.wire;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One timeout that can be restarted. Confined to its event loop. */
final class GatewayTimeoutTimer {
  private final EventExecutor loop;
  private final Optional<Duration> timeout;
  private final Runnable onTimeout;
  private @Nullable Future<?> pending;

  /** A timer whose timeout is empty or zero never expires. */
  GatewayTimeoutTimer(EventExecutor loop, Optional<Duration> timeout, Runnable onTimeout) {
    this.loop = loop;
    this.timeout = timeout.filter(Duration::isPositive);
    this.onTimeout = onTimeout;
  }

  void restart() {
    stop();
    if (timeout.isPresent()) {
      pending = loop.schedule(onTimeout, timeout.get().toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  boolean isRunning() {
    return pending != null;
  }

  void stop() {
    if (pending != null) {
      pending.cancel(false);
      pending = null;
    }
  }
}
