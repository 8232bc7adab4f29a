package kontiki.kvstore.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import kontiki.kvstore.api.pb.EncodedWatchResponse;
import org.junit.jupiter.api.Test;

class ServerWatchStreamTest {
  private static final WatchLimits LIMITS =
      new WatchLimits(1, 1000, 1500, 100, 100, Duration.ofMinutes(1));
  private static final EncodedWatchResponse RESPONSE =
      EncodedWatchResponse.newBuilder().addEvents(ByteString.copyFrom(new byte[900])).build();

  private final AtomicLong buffered = new AtomicLong();

  /** A client whose readiness the test controls. */
  private record Client(AtomicBoolean accepting) implements WatchSink {
    @Override
    public boolean ready() {
      return accepting.get();
    }

    @Override
    public void send(MessageLite response) {}

    @Override
    public void end(Status status) {}
  }

  @Test
  void limitsTotalBufferWithoutBlockingUnbufferedStreams() {
    AtomicBoolean accepting = new AtomicBoolean();
    ServerWatchStream first = stream(accepting);
    ServerWatchStream second = stream(new AtomicBoolean());
    ServerWatchStream third = stream(new AtomicBoolean());
    ServerWatchStream fast = stream(new AtomicBoolean(true));
    first.send(RESPONSE);
    assertThat(first.hasCapacity() && third.hasCapacity()).isTrue();
    second.send(RESPONSE);
    assertThat(first.hasCapacity() || third.hasCapacity()).as("with %s bytes", buffered).isFalse();
    assertThat(fast.hasCapacity()).isTrue();
    accepting.set(true);
    first.drain();
    assertThat(third.hasCapacity()).isTrue();
    second.markClosed();
    assertThat(buffered).hasValue(0);
  }

  private ServerWatchStream stream(AtomicBoolean accepting) {
    return new ServerWatchStream(new Client(accepting), LIMITS, buffered, new LongAdder());
  }
}
